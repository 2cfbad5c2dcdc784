// The liveness properties: streams of a cluster that was healed at the start and ends ten minutes
// later.

#include <catch2/catch_test_macros.hpp>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "tests/unit/sim/checkers/stream.hpp"

using namespace logarium;
using namespace logarium::checkers;

namespace {

constexpr Duration kTail = seconds(600);

void know_leader(Stream& s, std::uint32_t last_node) {
  s.tell(3, note::QuorumRoleChanged{note::QuorumRole::kLeader, QuorumEpoch(1), NodeId(1001)});
  for (std::uint32_t i = 0; i <= last_node; ++i) {
    if (i == 3) continue;
    s.tell(i, note::QuorumRoleChanged{note::QuorumRole::kFollower, QuorumEpoch(1), NodeId(1001)});
  }
}

void healthy(Stream& s) {
  know_leader(s, 5);
  s.lead_orders();
  for (std::uint32_t i = 0; i < 3; ++i) {
    s.tell(i, note::BrokerStateChanged{note::BrokerState::kRunning});
  }
  s.replicate(11);
  s.raise(0, 1);
}

void finish(Stream& s) {
  s.wait(kTail);
  Moment moment;
  moment.healed_since = Instant{0};
  s.end(world::World({}), moment);
}

// Every second for the whole time.
template <class F>
void all_the_time(Stream& s, F&& happen) {
  healthy(s);
  for (int i = 0; i < 600; ++i) {
    happen(i);
    s.wait(seconds(1));
  }
  Moment moment;
  moment.healed_since = Instant{0};
  s.end(world::World({}), moment);
}

struct LivenessCase {
  const char* id;
  const char* what;
  void (*broken)(Stream&);
};

const LivenessCase kLivenessCases[] = {
    {"L1", "a broker never hears of the quorum's leader",
     [](Stream& s) {
       know_leader(s, 4);
       finish(s);
     }},
    {"L2", "a partition stays without a leader although a member of its ISR runs",
     [](Stream& s) {
       healthy(s);
       s.commit(-1, 1, 1, 7, note::ElectionKind::kNoLeader);
       finish(s);
     }},
    {"L2", "an elected leader does not lead",
     [](Stream& s) {
       healthy(s);
       s.commit(2, 1, 1, 7);
       finish(s);
     }},
    {"L3", "a running replica stays out of the ISR",
     [](Stream& s) {
       healthy(s);
       s.commit(1, 0, 1, 3);
       finish(s);
     }},
    {"L3", "the end of the log is never committed",
     [](Stream& s) {
       healthy(s);
       s.replicate(12);
       finish(s);
     }},
    {"L9", "a broker does not come up",
     [](Stream& s) {
       healthy(s);
       s.tell(2, note::BrokerStateChanged{note::BrokerState::kRecovery});
       finish(s);
     }},
    {"L9", "a running broker stays fenced",
     [](Stream& s) {
       healthy(s);
       s.tell(3, note::BrokerFenced{NodeId(3), BrokerEpoch(3)});
       finish(s);
     }},
    {"L10", "a replica of a deleted topic stays",
     [](Stream& s) {
       healthy(s);
       s.tell(3, note::TopicDeleted{kOrders.topic});
       finish(s);
     }},
    {"L10", "a controlled shutdown does not end",
     [](Stream& s) {
       healthy(s);
       s.tell(2, note::BrokerStateChanged{note::BrokerState::kPendingControlledShutdown});
       finish(s);
     }},
    {"L11", "elections go on for ever",
     [](Stream& s) {
       all_the_time(s, [&](int i) {
         s.tell(3, note::QuorumRoleChanged{note::QuorumRole::kLeader, QuorumEpoch(2 + i),
                                           NodeId(1001)});
       });
     }},
    {"L11", "the ISR changes for ever",
     [](Stream& s) {
       all_the_time(
           s, [&](int i) { s.commit(1, 0, i + 1, i % 2 == 0 ? 3 : 7, note::ElectionKind::kKeep); });
     }},
    {"L12", "the session of a broker expires although nothing has happened",
     [](Stream& s) {
       healthy(s);
       s.wait(seconds(300));
       s.tell(3, note::SessionExpired{NodeId(2), BrokerEpoch(2)});
       finish(s);
     }},
    {"L11", "nodes with nothing to do keep each other busy",
     [](Stream& s) {
       healthy(s);
       s.wait(kTail);
       Moment moment;
       moment.healed_since = Instant{0};
       moment.chatter = "broker-1 sends broker-2 700 messages per second";
       s.end(world::World({}), moment);
     }},
};

}  // namespace

TEST_CASE("a healthy cluster has every liveness property") {
  Stream s;
  healthy(s);
  finish(s);
  CHECK(s.first() == "");
}

TEST_CASE("a follower that copies slowly violates L3 only if it stops or keeps truncating") {
  const auto violations = [](const auto& each_second) {
    Stream s;
    healthy(s);
    s.commit(1, 0, 1, 3);
    for (std::uint64_t i = 0; i < 1000; ++i) {
      s.append(0, 100 + i, 0, note::Role::kLeader);
      s.append(1, 100 + i);
    }
    s.raise(0, 1001);
    for (std::uint64_t i = 0; i < 600; ++i) {
      each_second(s, i);
      s.wait(seconds(1));
    }
    Moment moment;
    moment.healed_since = Instant{0};
    s.end(world::World({}), moment);
    return s.count("L3");
  };
  CHECK(violations([](Stream& s, std::uint64_t i) { s.append(2, 100 + i); }) == 0);
  CHECK(violations([](Stream& s, std::uint64_t i) {
          if (i < 100) s.append(2, 100 + i);
        }) == 1);
  CHECK(violations([](Stream& s, std::uint64_t) {
          s.append(2, 100);
          s.truncate(2, 1);
        }) == 1);
}

TEST_CASE("what should come about after the heal and does not is found") {
  for (const LivenessCase& one : kLivenessCases) {
    DYNAMIC_SECTION(one.id << ": " << one.what) {
      Stream s;
      one.broken(s);
      CHECK(s.count(one.id) > 0);
    }
  }
}

TEST_CASE("liveness is not judged before the bound, nor when a quorum alone was healed") {
  Stream s;
  healthy(s);
  s.commit(1, 0, 1, 3);
  s.wait(seconds(5));
  Moment soon;
  soon.healed_since = Instant{0};
  s.end(world::World({}), soon);
  CHECK(s.first() == "");

  s.wait(kTail);
  Moment partly;
  partly.healed_since = Instant{0};
  partly.healed_wholly = false;
  s.end(world::World({}), partly);
  CHECK(s.first() == "");
}

TEST_CASE("a session that expires while a fault goes on, or soon after one, has its cause") {
  const auto expire = [](bool ended, Duration later) {
    Stream s;
    healthy(s);
    s.wait(seconds(300));
    s.tell(1, note::FaultBegan{1, static_cast<std::int32_t>(world::FaultKind::kCut)});
    s.wait(seconds(100));
    if (ended) s.tell(1, note::FaultEnded{1, static_cast<std::int32_t>(world::FaultKind::kCut)});
    s.wait(later);
    s.tell(3, note::SessionExpired{NodeId(2), BrokerEpoch(2)});
    finish(s);
    return s.count("L12");
  };
  CHECK(expire(false, seconds(100)) == 0);
  CHECK(expire(true, seconds(5)) == 0);
  CHECK(expire(true, seconds(100)) == 1);
}
