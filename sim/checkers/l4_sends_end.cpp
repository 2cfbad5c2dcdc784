#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "engine/base/note_host.hpp"
#include "engine/client/client_node.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/history.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

constexpr Duration kSlack = seconds(1);
// The call, the end of max.block.ms, that of a request and that of the delivery, and as many again
// for a clock that runs fast.
constexpr std::int64_t kInputsOfASend = 8;

// Property L4. The producer's own timers promise this, so it holds during faults of others too.
// When its own process is paused, the time counts from the end of the pause. A slow process gets
// the time for which its inputs have waited.
class SendsEnd final : public CheckerOf<SendsEnd> {
 public:
  [[nodiscard]] Property property() const override { return kSendsEnd; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::FaultBegan, note::FaultEnded>();
  }
  // Sends are timed by the clock of the producer's timers, so a wrong clock changes nothing.
  void on_note(const ClusterState&, const ClusterState::At& at, const Note& note,
               Findings&) override {
    if (const auto* began = note.get_if<note::FaultBegan>()) {
      const bool clock = static_cast<world::FaultKind>(began->kind) == world::FaultKind::kClock;
      if (disturbs(began->kind) && !clock)
        stalls_[at.node].push_back({began->kind, at.clocks.monotonic});
      return;
    }
    for (Stall& stall : stalls_[at.node]) {
      if (stall.kind == note.get<note::FaultEnded>().kind)
        stall.to = std::min(stall.to, at.clocks.monotonic);
    }
  }
  void at_end(const ClusterState&, const world::World& world, const Moment& moment,
              Findings& findings) override {
    for (std::uint32_t i = 0; i < world.size(); ++i) {
      const NodeIndex node(i);
      const workload::Application* application = world.application(node);
      const workload::History* history = application ? application->history() : nullptr;
      const auto* client = dynamic_cast<const client::ClientNode*>(world.node(node));
      if (history == nullptr || history->begun() == 0 || client == nullptr) continue;
      if (client->setup() == nullptr) continue;
      const ProducerConfig* config = client->setup()->producer_config();
      if (config == nullptr) continue;
      // A record waits at most max.block.ms for metadata and memory before its delivery begins.
      const Duration bound =
          milliseconds(config->delivery_timeout_ms) + milliseconds(config->max_block_ms) + kSlack;
      check(*history, world, bound, moment_of(moment, node), findings);
    }
  }

 private:
  struct Stall {
    std::int32_t kind = 0;
    Instant from, to = kNever;
  };

  void check(const workload::History& history, const world::World& world, Duration bound,
             const ClusterState::At& at, Findings& findings) {
    std::uint64_t late = 0;
    Duration longest;
    const auto look = [&](Instant sent, Instant ended) {
      if (ended - sent <= bound) return;
      Instant from = sent;
      Duration delay;
      for (const Stall& stall : stalls_[at.node]) {
        if (stall.to < sent || stall.from - from > bound + delay) continue;
        if (static_cast<world::FaultKind>(stall.kind) == world::FaultKind::kSlowNode) {
          delay = world.longest_input_delay(at.node) * kInputsOfASend;
        } else {
          from = std::max(from, std::min(stall.to, ended));
        }
      }
      if (ended - from <= bound + delay) {
        findings.excuse(kSendsEnd, Excuse::kPausedProcess, {at.event, {}, {}, world.name(at.node)});
        return;
      }
      longest = std::max(longest, ended - sent);
      ++late;
    };
    findings.checked(kSendsEnd, history.begun());
    for (const workload::SendOp& send : history.sends()) look(send.sent, send.ended);
    for (std::size_t i = 0; i < history.open().size(); ++i) {
      const workload::History::OpenSend& open = history.open()[i];
      if (!open.ended) look(open.sent, world.clock(at.node).monotonic);
    }
    if (late == 0) return;
    report(findings, at,
           {fmt::format("{} records were neither acknowledged nor failed in time", late),
            fmt::format("success or an error within {} (delivery.timeout.ms and max.block.ms)",
                        to_string(bound)),
            fmt::format("the longest took {}", to_string(longest))});
  }

  std::map<NodeIndex, std::vector<Stall>> stalls_;  // by the node's monotonic clock, in order
};

}  // namespace

std::unique_ptr<Checker> make_sends_end() { return std::make_unique<SendsEnd>(); }

}  // namespace logarium::checkers
