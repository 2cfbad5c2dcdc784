#include "sim/api/cluster_reader.hpp"

#include <algorithm>
#include <tuple>

#include "sim/record/recorder.hpp"
#include "sim/scenario/watch.hpp"

namespace logarium::api {
namespace {

Server server_of(const trace::NodeInfo& info, const trace::NodeView& node) {
  return {.id = info.id.value(),
          .name = info.name,
          .running = node.up,
          .fenced = info.kind != "controller" && node.fenced,
          .active_controller = node.controls.has_value()};
}

Partition partition_of(const trace::PartitionView& partition, const std::string& topic,
                       const trace::View& view) {
  Partition out;
  out.topic = scenario::without_incarnation(topic);
  out.partition = partition.ref.partition.value();
  if (partition.leader) out.leader = partition.leader->value();
  out.leader_epoch = partition.leader_epoch.value();
  for (const NodeId broker : partition.replicas) {
    Replica replica;
    replica.broker = broker.value();
    replica.in_sync = partition.in(partition.isr, broker);
    const std::optional<std::uint32_t> node = view.server(broker);
    if (const trace::LogView* log = node ? partition.log(*node) : nullptr; log != nullptr) {
      replica.log_start = log->log_start.value();
      replica.high_watermark = log->high_watermark.value();
      replica.log_end = log->log_end.value();
    }
    out.replicas.push_back(replica);
  }
  return out;
}

}  // namespace

ClusterReader::Rerun::Rerun(const scenario::PlanRef& plan)
    : run(plan), nodes(run::node_infos(run.world())), view(nodes) {
  run.add_observer(*this);
}

void ClusterReader::Rerun::on_event(const world::EventView& event) {
  ahead.push_back(run::recorded(event));
}

void ClusterReader::Rerun::advance(Instant until) {
  do {
    const auto later = std::find_if(ahead.begin(), ahead.end(), [until](const trace::Event& event) {
      return event.time > until;
    });
    std::for_each(ahead.begin(), later, [this](const trace::Event& event) { view.apply(event); });
    ahead.erase(ahead.begin(), later);
  } while (ahead.empty() && run.step());
}

Cluster ClusterReader::translated(Instant time) const {
  Cluster out;
  out.time = std::chrono::nanoseconds(time.ns);
  out.event = rerun_->view.event();
  for (std::size_t i = 0; i < rerun_->nodes.size(); ++i) {
    const trace::NodeInfo& info = rerun_->nodes[i];
    if (info.kind == "client" || info.kind == "zookeeper") continue;
    out.servers.push_back(server_of(info, rerun_->view.nodes()[i]));
  }
  for (const trace::PartitionView& partition : rerun_->view.partitions()) {
    if (partition.ref == kMetadataPartition || partition.deleted) continue;
    const auto name = topic_names_.find(partition.ref.topic);
    const std::string& topic =
        name == topic_names_.end() ? to_string(partition.ref.topic) : name->second;
    out.partitions.push_back(partition_of(partition, topic, rerun_->view));
  }
  std::sort(out.partitions.begin(), out.partitions.end(),
            [](const Partition& a, const Partition& b) {
              return std::tie(a.topic, a.partition) < std::tie(b.topic, b.partition);
            });
  return out;
}

Cluster ClusterReader::at(Instant time) {
  if (rerun_ == nullptr || rerun_->view.time() > time) rerun_ = std::make_unique<Rerun>(plan_);
  rerun_->advance(time);
  return translated(std::min(time, std::max(rerun_->view.time(), rerun_->run.world().now())));
}

}  // namespace logarium::api
