#include "sim/scenario/action.hpp"

#include <algorithm>
#include <array>
#include <type_traits>

#include "sim/scenario/faults/address.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/faults/clock.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/faults/disk.hpp"
#include "sim/scenario/faults/members.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/faults/process.hpp"
#include "sim/scenario/faults/schedule.hpp"
#include "sim/scenario/faults/security.hpp"

namespace logarium::scenario {
namespace {

template <class T>
std::unique_ptr<FaultType> make_fault() {
  static_assert(
      !T::kDescriptor.can_last() || !std::is_same_v<decltype(&T::undo), decltype(&FaultType::undo)>,
      "a fault that can last needs undo()");
  return std::make_unique<T>();
}

template <class List>
struct Registry;
template <class... T>
struct Registry<faults::TypeList<T...>> {
  static constexpr std::array kDescriptors{&T::kDescriptor...};
  static constexpr std::array kFactories{&make_fault<T>...};
  static constexpr std::array kChoices{
      ChoiceInfo{T::kDescriptor.name, T::kDescriptor.meaning, T::kDescriptor.short_key}...};
};
using AllFaults = Registry<faults::Types>;

class TextFinder final : public Visitor {
 public:
  explicit TextFinder(const Action::TextCallback& callback) : callback_(callback) {}

  void text(const Field& f, std::string& member, TextKind kind) override {
    if (!member.empty()) callback_(f, std::nullopt, member, kind);
  }
  void texts(const Field& f, std::vector<std::string>& member, TextKind kind) override {
    for (std::size_t i = 0; i < member.size(); ++i) callback_(f, i, member[i], kind);
  }
  void number(const Field&, Number&, const NumberRule&) override {}
  void number(const Field&, std::optional<Number>&, const NumberRule&) override {}
  void integer(const Field&, std::int64_t&, const NumberRule&) override {}
  void flag(const Field&, bool&) override {}
  void word(const Field&, const WordBound&) override {}
  void config(const Field&, ConfigMap&, ConfigKind) override {}
  void counts(const Field&, std::map<std::string, std::int64_t>&) override {}
  void integers(const Field&, std::vector<std::int64_t>&) override {}
  void integer_lists(const Field&, std::vector<std::vector<std::int64_t>>&) override {}
  void object(const Field&, const Bound&) override {}
  void object(const Field&, const OptionalBound&) override {}
  void list(const Field&, const ListBound&) override {}
  void choice(const ChoiceBound&) override {}

 private:
  const Action::TextCallback& callback_;
};

}  // namespace

bool FaultType::aim(Injection& in) const {
  in.hit.nodes = in.nodes_of(target);
  in.hit.to = in.nodes_of(to);
  if (!descriptor().reaches_real_clients()) {
    std::erase_if(in.hit.nodes, [&in](world::NodeIndex node) {
      return in.situation.roster.client_id_of(node) != nullptr;
    });
  }
  return target.empty() || !in.hit.nodes.empty();
}

Action::Action() : fault_(make_fault<faults::Crash>()) {}

void Action::for_each_text(const TextCallback& callback) const {
  TextFinder finder(callback);
  fault_->fields(finder);
}

Action::Subjects Action::subjects() const {
  Subjects out;
  for_each_text([&out](const Field& field, std::optional<std::size_t> index,
                       const std::string& text, TextKind kind) {
    if (kind == TextKind::kTopic && !index) out.topic = text;
    if (kind == TextKind::kPartition) out.partition = text;
    if (field.name == "group") out.group = text;
  });
  return out;
}

std::int64_t fewest_replicas(const std::vector<std::vector<std::int64_t>>& assignment) {
  return std::ssize(*std::ranges::min_element(assignment, {}, &std::vector<std::int64_t>::size));
}

void Action::fields(Visitor& v) {
  static constexpr auto kGet = [](const void* self) {
    const auto& all = AllFaults::kDescriptors;
    const Descriptor* own = &static_cast<const Action*>(self)->descriptor();
    return static_cast<int>(std::find(all.begin(), all.end(), own) - all.begin());
  };
  static constexpr auto kSet = [](void* self, int which) {
    if (kGet(self) == which) return;
    static_cast<Action*>(self)->fault_ = AllFaults::kFactories[static_cast<std::size_t>(which)]();
  };
  v.choice({AllFaults::kChoices, this, kGet, kSet,
            [](void* self, int which, Visitor& inner) {
              kSet(self, which);
              static_cast<Action*>(self)->fault_->fields(inner);
            },
            []() -> std::shared_ptr<void> { return std::make_shared<Action>(); }});
}

}  // namespace logarium::scenario
