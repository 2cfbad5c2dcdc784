#pragma once
// CommitWaits: when transactional applications got nowhere: a call or a record waited for long, or
// transactions failed, until one of the same transactional id committed. An abort that the
// application wanted is no wait, nor is the time in which it works or its process is down, except
// between failed transactions.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/workload/application.hpp"
#include "sim/workload/transaction_history.hpp"
#include "sim/world/world.hpp"

namespace logarium::run {

// For how long a pause has kept the client's application from a step that is due; 0 if it has not.
[[nodiscard]] Duration overdue_by_pause(const world::World& world, world::NodeIndex node);

class CommitWaits {
 public:
  struct Wait {
    Instant from, to;
    world::NodeIndex client;                                 // with which it began
    protocol::ErrorCode error = protocol::ErrorCode::kNone;  // the first that was raised
  };
  // What is no longer than `least` is left out.
  explicit CommitWaits(Duration least) : least_(least) {}

  // After each event of a client. REQUIRES: the application makes transactions.
  void look(const world::World& world, world::NodeIndex node, Instant now);
  // A client that waits may have no event for a long time.
  void pass_time(const world::World& world);
  // The clients whose present wait began before `time`.
  [[nodiscard]] std::vector<world::NodeIndex> waiting_before(Instant time) const;
  // Those whose present wait is a crash loop.
  [[nodiscard]] std::vector<world::NodeIndex> crashing() const;
  // By transactional id. What has not ended counts until it was last seen to wait.
  [[nodiscard]] std::map<std::string, std::vector<Wait>> all() const;

 private:
  // The transactions in a row that the end of a client's process has cut off.
  struct Kills {
    int count = 0, needed = 2;  // for a crash loop
    Instant first{0};
    std::optional<Instant> last;  // if no other has begun since
  };
  struct OfClient {
    std::size_t ended = 0;
    std::uint64_t acked = 0, errors = 0;
    bool waited = false;
    bool aborted = false;  // its last transfer, and it has begun no other
    Kills kills = {};
  };
  struct OfId {
    std::optional<Wait> present;
    // The times since the last error in which it was idle or made progress. They count only if it
    // fails once more.
    std::vector<std::pair<Instant, Instant>> idle;
    std::vector<Wait> over;
    Instant succeeded{0};                  // when a transaction last ended without an error
    bool crashes = false;                  // the present wait is a crash loop
    std::set<world::NodeIndex> with_load;  // its clients, unless they are copiers
  };
  void finish(OfId& id) const;
  void follow_crashes(world::NodeIndex node, const workload::Application& application,
                      const OfClient& before, Instant now);
  void add_progress(OfId& id, Duration waited, Instant now) const;

  Duration least_;
  std::map<world::NodeIndex, OfClient> clients_;
  std::map<std::string, OfId> ids_;
  std::map<std::string, Instant> copied_;  // when a copier of each group last ended a transaction
};

}  // namespace logarium::run
