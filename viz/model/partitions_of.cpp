#include "viz/model/partitions_of.hpp"

#include <algorithm>
#include <variant>

#include "engine/base/note_list.hpp"

namespace logarium::viz {
namespace {

struct Gather {
  std::vector<PartitionRef>& out;
  void add(PartitionRef ref) const {
    if (std::find(out.begin(), out.end(), ref) == out.end()) out.push_back(ref);
  }
  void operator()(std::string_view, const PartitionRef& ref) const { add(ref); }
  void operator()(std::string_view, const Uuid& topic) const { add({topic, PartitionIndex(-1)}); }
  template <class T>
  void operator()(std::string_view, const T&) const {}
};

}  // namespace

std::vector<PartitionRef> partitions_of(const trace::Event& event) {
  std::vector<PartitionRef> out;
  for (const Note& note : event.notes) {
    visit_note([&](const auto& one) { one.fields(Gather{out}); }, note);
  }
  return out;
}

std::optional<PartitionRef> told_partition(const trace::Event& event,
                                           std::optional<PartitionRef> now) {
  const std::vector<PartitionRef> all = partitions_of(event);
  std::optional<PartitionRef> out;
  for (const PartitionRef& ref : all) {
    if (now == ref) return now;
    if (ref.partition.value() < 0) continue;
    if (!out || (*out == kMetadataPartition && ref != kMetadataPartition)) out = ref;
  }
  return out;
}

}  // namespace logarium::viz
