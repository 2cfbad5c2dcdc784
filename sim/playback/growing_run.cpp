#include "sim/playback/growing_run.hpp"

#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/controller/controller.hpp"
#include "engine/metadata/image.hpp"
#include "engine/server/server_node.hpp"
#include "sim/record/recorder.hpp"

namespace logarium::run {

void GrowingRun::watch(Run& run) {
  run_ = &run;
  gatherer_ = trace::RunGatherer(node_infos(run.world()));
  nodes_ = run.world().size();
  run.add_observer(*this);
  plots_.emplace(run);
}

void GrowingRun::on_event(const world::EventView& event) {
  if (nodes_ < run_->world().size()) {
    const std::vector<trace::NodeInfo> all = node_infos(run_->world());
    for (; nodes_ < all.size(); ++nodes_) gatherer_.add_node(all[nodes_]);
  }
  trace::Event one = recorded(event);
  learn_names(one);
  gatherer_.add(std::move(one));
}

// The controller that tells of a partition knows its topic, before any broker does.
void GrowingRun::learn_names(const trace::Event& event) {
  for (const Note& note : event.notes) {
    const auto* committed = note.get_if<note::PartitionCommitted>();
    if (committed == nullptr || topic_names_.contains(committed->partition.topic)) continue;
    const auto* server =
        dynamic_cast<const server::ServerNode*>(run_->world().node(world::NodeIndex(event.node)));
    const metadata::ImageRef image = server == nullptr ? nullptr : server->committed_image();
    if (image == nullptr) continue;
    for (const auto& [id, topic] : image->topics()) topic_names_[id] = topic->name;
  }
}

GrowingRun::Published GrowingRun::publish() const {
  ENSURE(run_ != nullptr);
  trace::RunInfo info;
  info.scenario = scenario_text_;
  info.scenario_name = run_->plan().model.name;
  info.seed = run_->plan().seed;
  info.fingerprint = trace::source_fingerprint();
  info.nodes = node_infos(run_->world());
  info.topics = topic_names_;
  for (const auto& [id, name] : run_->driver().watch().names()) info.topics[id] = name;
  info.plots = plots::encode(plots_->series());
  return gatherer_.publish(std::move(info));
}

GrowingRun::Published GrowingRun::publish(const Outcome& outcome) const {
  ENSURE(run_ != nullptr);
  trace::RunInfo info = run_info(*run_, outcome, scenario_text_);
  info.plots = plots::encode(plots_->series());
  return gatherer_.publish(std::move(info));
}

}  // namespace logarium::run
