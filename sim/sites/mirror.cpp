#include "sim/sites/mirror.hpp"
#include "sim/scenario/clients.hpp"

#include <fmt/format.h>

namespace logarium::sites {
namespace {

Worker make_worker(const scenario::SitesPlan& plan, std::size_t index, SiteList& sites) {
  const scenario::Mirror& model = plan.model.mirrors[index];
  Site& source = sites[plan.model.index_of(model.from)];
  Site& target = sites[plan.model.index_of(model.to)];
  std::vector<Worker::Topic> topics;
  for (const scenario::Flow& flow : plan.layout.flows) {
    if (flow.mirror == index)
      topics.push_back({flow.from, flow.to, &target.line(target.nodes_of(flow.writer).front())});
  }
  const bool at_source = model.config.syncs_location == scenario::MirrorConfig::Location::kSource;
  const std::string name = model.title();
  return {model,
          source,
          target,
          std::move(topics),
          source.line(source.nodes_of(plan.layout.readers.at(index)).front()),
          source.add_client(name + "-admin", AdminConfig{}),
          target.add_client(name + "-admin", AdminConfig{}),
          target.add_client(name + "-state", ProducerConfig{}),
          (at_source ? source : target).add_client(name + "-syncs", ProducerConfig{})};
}

}  // namespace

Mirror::Mirror(const scenario::SitesPlan& plan, std::size_t index, SiteList& sites)
    : worker_(make_worker(plan, index, sites)),
      records_(worker_, checkpoints_, [this](client::ErrorCode error) { fail(error); }),
      topics_(worker_, [this](const PartitionCounts& found) { records_.follow(found); }),
      lines_{&worker_.reader, &worker_.source_admin, &worker_.target_admin, &worker_.state,
             &worker_.syncs} {
  for (const Worker::Topic& topic : worker_.topics) lines_.push_back(topic.writer);
  for (Line* line : lines_) line->on_change = [this] { reconcile(); };
  const world::LinkOptions link = scenario::link_of(plan.model, worker_.model);
  for (const Line* line : lines_) {
    if (&line->site() != &far_site()) continue;
    const world::NodeIndex node = line->node();
    for (const world::NodeIndex server : far_site().run().driver().roster().servers) {
      far_site().world().set_link(node, server, link);
      far_site().world().set_link(server, node, link);
    }
  }
  worker_.source.agenda().after({}, [this] { reconcile(); });
}

Site& Mirror::far_site() const {
  return worker_.model.far() == worker_.model.from ? worker_.source : worker_.target;
}

void Mirror::hold() {
  ++holds_;
  reconcile();
}

void Mirror::release() {
  holds_ = std::max(holds_ - 1, 0);
  reconcile();
}

void Mirror::heal() {
  worker_.healed = true;
  holds_ = 0;
  struck_ = nullptr;
  if (running_) topics_.refresh();
  reconcile();
}

void Mirror::reconcile() {
  if (struck_ != nullptr && struck_->is_up()) struck_ = nullptr;
  for (const Line* line : lines_) {
    if (running_ && !line->is_up()) struck_ = line;
  }
  if (holds_ == 0 && struck_ == nullptr) {
    if (!std::exchange(running_, true)) start();
    return;
  }
  if (std::exchange(running_, false)) ++worker_.life;
  for (Line* line : lines_) {
    line->clear();
    line->site().world().kill(line->node());
  }
}

void Mirror::start() {
  for (const Line* line : lines_) line->site().world().start(line->node());
  checkpoints_.start();
  records_.start();
  topics_.start();
  const scenario::MirrorConfig& config = worker_.model.config;
  if (!config.emit_heartbeats) return;
  worker_.every(seconds(config.emit_heartbeats_interval_s.value()), [this] {
    worker_.state.store(std::string(scenario::kHeartbeatsTopic), worker_.model.title(),
                        std::to_string(worker_.target.now().whole_ms()), [](bool) {});
  });
}

void Mirror::fail(client::ErrorCode error) {
  failures_.push_back({worker_.source.agenda().now(), error});
  hold();
  // The heal releases every hold.
  worker_.source.agenda().after(scenario::kMirrorRestart, [this, healed = worker_.healed] {
    if (healed == worker_.healed) release();
  });
}

std::string Mirror::missing() const {
  std::string what = !running_              ? "is not running"
                     : topics_.refreshing() ? "cannot find or create its topics"
                                            : records_.missing();
  if (what.empty()) return what;
  if (!failures_.empty())
    what += fmt::format("; its task has failed with {}", protocol::name_of(failures_.back().error));
  return worker_.model.title() + ' ' + what;
}

}  // namespace logarium::sites
