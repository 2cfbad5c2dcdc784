#include <fmt/format.h>

#include <vector>

#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

constexpr std::int64_t kLatest = -1;  // as ListOffsets has it

// Property R21. Judged by what the broker that answers has itself, when it answers: one that was
// deposed and has not heard of it may tell an end that is no longer the newest.
class TrueEnds final : public CheckerOf<TrueEnds> {
 public:
  [[nodiscard]] Property property() const override { return kTrueEnds; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::EndTold, note::BecameLeader>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* office = note.get_if<note::BecameLeader>()) {
      if (const PartitionState* partition = state.find(office->partition)) {
        office_end(at.node, partition->index) = office->log_end;
      }
      return;
    }
    const auto& told = note.get<note::EndTold>();
    const PartitionState* partition = state.find(told.partition);
    const ReplicaState* replica =
        partition == nullptr ? nullptr : partition->replica(state.node(at.node).id);
    if (replica == nullptr) return;
    findings.checked(kTrueEnds);
    const bool latest = told.asked == kLatest;
    const Offset expected = latest ? replica->high_watermark : replica->log_start;
    if (told.offset != expected) {
      tell(told, at,
           fmt::format("{}, its {}", expected.value(), latest ? "high watermark" : "log start"),
           findings);
    } else if (latest && told.offset < office_end(at.node, partition->index)) {
      tell(told, at,
           fmt::format(
               "no offset until its high watermark reaches {}, its log end when it became leader",
               office_end(at.node, partition->index).value()),
           findings);
    }
  }

 private:
  void tell(const note::EndTold& told, const ClusterState::At& at, std::string expected,
            Findings& findings) const {
    report(findings, at,
           {fmt::format("a consumer received a wrong {} offset of {}",
                        told.asked == kLatest ? "latest" : "earliest", name_of(told.partition)),
            std::move(expected), fmt::format("{}", told.offset.value())});
  }
  // Of a replica that leads, or has led.
  Offset& office_end(NodeIndex node, std::size_t partition) {
    if (ends_.size() <= partition) ends_.resize(partition + 1);
    std::vector<Offset>& by_node = ends_[partition];
    if (by_node.size() <= node.value()) by_node.resize(node.value() + 1);
    return by_node[node.value()];
  }
  std::vector<std::vector<Offset>> ends_;  // by PartitionState::index, by node
};

}  // namespace

std::unique_ptr<Checker> make_true_ends() { return std::make_unique<TrueEnds>(); }

}  // namespace logarium::checkers
