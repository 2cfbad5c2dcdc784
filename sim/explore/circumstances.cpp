#include "sim/explore/circumstances.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <utility>
#include <variant>

#include "engine/base/note_list.hpp"
#include "engine/group/coordinator.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/roles.hpp"
#include "sim/scenario/triggers.hpp"

namespace logarium::explore {
namespace {

// What comes more often is traffic, and no moment that a person would name.
constexpr std::uint64_t kTimesMax = 12;
constexpr std::size_t kMomentsMax = 6;
constexpr std::size_t kPartitionsMax = 4;

struct PartitionFinder {
  std::optional<PartitionRef> partition;
  template <class T>
  void operator()(std::string_view, const T& value) {
    if constexpr (std::is_same_v<T, PartitionRef>) partition = value;
  }
};

// The last of each kind of note since ready.
class MomentWatch final : public world::Observer {
 public:
  void watch(run::Run& run) {
    run_ = &run;
    run.add_observer(*this);
  }
  void on_event(const world::EventView& event) override {
    if (!run_->driver().ready_at()) return;
    for (const Note& note : event.effects->notes) learn(note, event.time);
  }
  [[nodiscard]] std::vector<Moment> last(Instant now) const {
    std::vector<std::pair<Instant, Moment>> found;
    for (const auto& [key, seen] : seen_) {
      if (seen.times > kTimesMax) continue;
      const Moment moment{std::string(note_name(key.first)), key.second, seen.times, now - seen.at};
      found.emplace_back(seen.at, moment);
    }
    std::stable_sort(found.begin(), found.end(),
                     [](const auto& a, const auto& b) { return a.first > b.first; });
    std::vector<Moment> out;
    for (auto& [at, moment] : found) {
      if (out.size() < kMomentsMax) out.push_back(std::move(moment));
    }
    return out;
  }

 private:
  void learn(const Note& note, Instant now) {
    // Of groups and of what has no subject any will do; internal topics are nobody's story.
    std::string of = "any";
    PartitionFinder finder;
    visit_note([&finder](const auto& one) { one.fields(finder); }, note);
    if (finder.partition) {
      const std::string* const topic = run_->driver().watch().name_of(finder.partition->topic);
      if (topic == nullptr || topic->starts_with("__")) return;
      of = fmt::format("{}-{}", *topic, finder.partition->partition.value());
    }
    Seen& seen = seen_[{note.index(), of}];
    ++seen.times;
    seen.at = now;
  }
  struct Seen {
    std::uint64_t times = 0;
    Instant at;
  };
  const run::Run* run_ = nullptr;
  std::map<std::pair<std::size_t, std::string>, Seen> seen_;
};

// Roles that a person would name, in the order in which they are tried.
std::vector<std::string> role_names(const scenario::Model& model) {
  std::vector<std::string> out = {"controller"};
  std::size_t partitions = 0;
  for (const scenario::Topic& topic : model.topics) {
    if (topic.name.starts_with("__")) continue;
    for (std::int64_t i = 0; i < topic.partitions.value() && partitions < kPartitionsMax; ++i) {
      const std::string partition = fmt::format("{}-{}", topic.name, i);
      out.push_back("leader(" + partition + ")");
      for (int follower = 0; follower < 2; ++follower) {
        out.push_back(fmt::format("follower({})[{}]", partition, follower));
      }
      ++partitions;
    }
  }
  for (const scenario::Client& client : model.clients) {
    if (!client.group.empty()) out.push_back("coordinator(" + client.group + ")");
  }
  for (const std::string& id : scenario::transactional_ids(model)) {
    out.push_back("transaction coordinator(" + id + ")");
  }
  return out;
}

class CircumstanceFinder {
 public:
  CircumstanceFinder(const scenario::Model& model, std::uint64_t seed)
      : run_(std::make_shared<const scenario::Plan>(scenario::resolve(model, seed))),
        roles_(role_names(model)) {}

  Circumstances find() {
    moments_.watch(run_);
    std::size_t struck = 0;
    bool placed = false;
    while (run_.step() && run_.suite().findings().violation_count() == 0) {
      if (!placed && run_.driver().ready_at()) {
        placed = true;
        learn_placement();
      }
      const auto& realised = run_.driver().realised();
      for (; struck < realised.size(); ++struck) {
        Circumstances::OfFault& fault = out_.faults[realised[struck].fault];
        learn_roles(run_.plan().model.faults[realised[struck].fault].action, fault);
        fault.moments = moments_.last(run_.world().now());
      }
    }
    return std::move(out_);
  }

 private:
  using Nodes = std::vector<world::NodeIndex>;
  [[nodiscard]] Nodes nodes(const std::string& text) const {
    const std::map<std::string, Nodes> labels;
    const std::set<world::NodeIndex> away;
    const scenario::ParsedTarget parsed = scenario::parse_target(text);
    if (!parsed.target) return {};
    Random none;
    return scenario::nodes_of(
        *parsed.target, {run_.driver().roster(), run_.driver().watch(), labels, away, away}, none);
  }

  void learn_placement() {
    const scenario::Watch& watch = run_.driver().watch();
    for (const auto& [ref, partition] : watch.partitions()) {
      const std::string* const topic = watch.name_of(ref.topic);
      if (topic == nullptr || topic->starts_with("__")) continue;
      std::vector<std::int64_t>& brokers = out_.placement[*topic].emplace_back();
      for (const NodeId id : partition.replicas) brokers.push_back(id.value());
    }
  }

  void learn_roles(const scenario::Action& action, Circumstances::OfFault& fault) const {
    for (const auto* targets : {&action->target, &action->from, &action->to}) {
      for (const std::string& target : *targets) {
        const Nodes named = nodes(target);
        if (named.size() != 1) continue;
        std::vector<std::string>& roles = fault.roles[target];
        roles.clear();
        for (const std::string& role : roles_) {
          if (role != target && nodes(role) == named) roles.push_back(role);
        }
      }
    }
  }

  MomentWatch moments_;  // outlives the run
  run::Run run_;
  std::vector<std::string> roles_;
  Circumstances out_;
};

}  // namespace

Circumstances circumstances_of(const scenario::Model& model, std::uint64_t seed) {
  return CircumstanceFinder(model, seed).find();
}

}  // namespace logarium::explore
