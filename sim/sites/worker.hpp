#pragma once
// Worker: the process of one mirror, as its tasks see it. Its clients are nodes of two worlds.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/scenario/sites/layout.hpp"
#include "sim/sites/site.hpp"

namespace logarium::sites {

// MirrorMaker's admin.timeout.ms.
inline constexpr Duration kAdminTimeout = seconds(60);

struct Worker {
  struct Topic {
    std::string from, to;
    Line* writer = nullptr;
  };
  const scenario::Mirror& model;
  Site& source;
  Site& target;
  std::vector<Topic> topics;
  Line& reader;
  Line& source_admin;
  Line& target_admin;
  Line& state;             // stores source offsets, checkpoints and heartbeats at the target
  Line& syncs;             // stores offset syncs
  std::uint64_t life = 0;  // it grows when the process ends
  bool healed = false;

  // Not if the process has ended by then.
  void after(Duration delay, Agenda::Task task) {
    source.agenda().after(delay, [this, task = std::move(task), then = life] {
      if (then == life) task();
    });
  }
  // Until the heal, so that the clusters can converge.
  void every(Duration interval, const Agenda::Task& task) {
    after(interval, [this, interval, task] {
      if (healed) return;
      task();
      every(interval, task);
    });
  }
  // Null unless it is the source of a copy.
  [[nodiscard]] const Topic* topic(const std::string& from) const {
    const auto found = std::ranges::find(topics, from, &Topic::from);
    return found == topics.end() ? nullptr : &*found;
  }
};

}  // namespace logarium::sites
