// Further forms of R11, L2, L10 and Q4, which read the metadata that a KRaft controller has
// committed.

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "engine/metadata/image.hpp"
#include "engine/protocol/messages/alter_partition.hpp"
#include "engine/protocol/messages/broker_heartbeat.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

class ControllerView final : public CheckerOf<ControllerView> {
 public:
  [[nodiscard]] Property property() const override { return kMembership; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::PartitionCommitted, note::BrokerUnfenced, note::TopicDeleted>();
  }
  void on_note(const ClusterState&, const ClusterState::At&, const Note& note, Findings&) override {
    if (const auto* committed = note.get_if<note::PartitionCommitted>()) {
      due_.insert(committed->partition);
    } else if (const auto* deleted = note.get_if<note::TopicDeleted>()) {
      due_.insert({deleted->topic, PartitionIndex(0)});
    } else {
      due_.merge(leaderless_);
    }
  }
  void look(const ClusterState& state, const world::World& world, const ClusterState::At& at,
            Findings& findings) override {
    const std::set<PartitionRef> due = std::exchange(due_, {});
    const metadata::ImageRef image = committed_by(server_at(world, at.node));
    if (image == nullptr) return;
    for (const PartitionRef ref : due) {
      const PartitionState* known = state.find(ref);
      if (known == nullptr) continue;
      if (const metadata::Partition* partition = image->partition(ref)) {
        check_members(*image, *partition, *known, at, findings);
        if (!partition->leader) check_leaderless(*image, *partition, *known, at, findings);
        continue;
      }
      const std::string& name = known->promise.name;
      if (image->topic(name) == nullptr &&
          !image->config(metadata::ResourceType::kTopic, name).empty())
        tell(kAdminWorkEnds, at, findings,
             {"the deleted topic " + name + " has left configs behind", "none", "its configs"});
    }
  }
  // A response that waited for no commit must agree with what is committed.
  void on_exchange(const Exchange& exchange, Findings& findings) override {
    using namespace protocol;
    if (exchange.response == nullptr || !exchange.is_immediate()) return;
    const metadata::ImageRef image = committed_by(&exchange.server);
    if (image == nullptr) return;
    const auto early = [&](const std::string& subject) {
      tell(kQuorumDurability, exchange.at, findings,
           {"the controller answered with a state of " + subject + " that is not committed",
            "a response after the commit", "a response at once"});
    };
    if (is<BrokerHeartbeatResponse>(*exchange.response)) {
      const auto& response = as<BrokerHeartbeatResponse>(*exchange.response);
      const NodeId id(exchange.asked<BrokerHeartbeatRequest>().broker_id);
      const metadata::Broker* broker = image->broker(id);
      if (response.error_code == ErrorCode::kNone &&
          (broker == nullptr || broker->fenced != response.is_fenced))
        early(name_of(id));
    } else if (is<AlterPartitionResponse>(*exchange.response)) {
      for (const auto& topic : as<AlterPartitionResponse>(*exchange.response).topics) {
        for (const auto& one : topic.partitions) {
          const PartitionRef ref{topic.topic_id, PartitionIndex(one.partition_index)};
          const metadata::Partition* partition = image->partition(ref);
          if (partition != nullptr && one.partition_epoch > partition->partition_epoch.value())
            early(name_of(ref));
        }
      }
    }
  }

 private:
  static metadata::ImageRef committed_by(const server::ServerNode* server) {
    return server == nullptr || server->controller() == nullptr ? nullptr
                                                                : server->committed_image();
  }

  void check_members(const metadata::Image& image, const metadata::Partition& partition,
                     const PartitionState& known, const ClusterState::At& at,
                     Findings& findings) const {
    const auto wrong = [&](const char* expected, std::string seen) {
      report(findings, at,
             {fmt::format("the committed state of {} is invalid", name_of(known.ref)), expected,
              std::move(seen), causes_in(known)});
    };
    if (!partition.leader) return;
    for (const NodeId id : partition.isr) {
      const metadata::Broker* broker = image.broker(id);
      if (broker != nullptr && !broker->fenced && broker->in_controlled_shutdown)
        wrong("only active brokers in the ISR", name_of(id) + " is shutting down");
    }
    // The other replicas lack what an uncleanly elected leader writes.
    if (partition.recovery == metadata::Recovery::kRecovering &&
        partition.isr.size() + partition.elr.size() > 1)
      wrong("only the leader eligible after an unclean election",
            "other replicas in the ISR or ELR");
  }

  void check_leaderless(const metadata::Image& image, const metadata::Partition& partition,
                        const PartitionState& known, const ClusterState::At& at,
                        Findings& findings) {
    leaderless_.insert(known.ref);
    const metadata::Nodes& eligible = partition.isr.empty() ? partition.elr : partition.isr;
    for (std::size_t i = 0; i < std::min(partition.replicas.size(), partition.directories.size());
         ++i) {
      const NodeId id = partition.replicas[i];
      if (!metadata::contains(eligible, id) || !image.active(id) ||
          std::ranges::count(image.broker(id)->directories, partition.directories[i]) == 0)
        continue;
      return tell(kPartitionLeaderKnown, at, findings,
                  {fmt::format("the controller elected no leader for {}", name_of(known.ref)),
                   name_of(id) + ", which is eligible and active", "no leader", causes_in(known)});
    }
  }

  std::set<PartitionRef> due_;         // in this event
  std::set<PartitionRef> leaderless_;  // when they were last checked
};

}  // namespace

std::unique_ptr<Checker> make_controller_view() { return std::make_unique<ControllerView>(); }

}  // namespace logarium::checkers
