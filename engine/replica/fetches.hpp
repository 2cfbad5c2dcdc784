#pragma once
// Fetches: Fetch requests from arrival to answer, of followers and consumers alike. A fetch whose
// partitions have too little to say waits here (Kafka's fetch purgatory) until one of them changes
// or max.wait is over. Data that left memory is read from the disk first.
//
// A follower's fetch is also its acknowledgement: it tells the partition how far the follower is.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/replica/env.hpp"
#include "engine/replica/fetch_session.hpp"

namespace logarium::replica {

// What a partition has for its reader, before anything is read.
struct Finding {
  std::uint32_t interest = 0;  // of the session
  std::size_t replica = 0;     // place of a follower in the partition's assignment
  protocol::ErrorCode error = protocol::ErrorCode::kNone;
  std::optional<log::EpochEnd> diverging;
  std::optional<NodeId> preferred;  // another replica to read from
  Offset bound;                     // data may be read below it
  std::int64_t bytes = 0;           // between the fetch offset and the bound
  bool answer_now = false;
  bool throttled = false;  // there is data, which the leader's throttle holds back
};

// Fills in what the partition of `finding.interest` has to say to the fetch that the session
// serves. Null when the partition is not here.
const Partition* look(Env& env, Session& session, Finding& finding);

// Whether a fetch of the session is just coming in, or waits already.
enum class Arrival : std::uint8_t { kFetch, kLater };

class Fetches {
 public:
  void handle(Env& env, const rpc::Request& request);
  // The partition changed: wakes the fetches that wait for just that.
  void on_change(Env& env, Slot slot, Changes changes) {
    if (slot < watches_.size() && !watches_[slot].empty()) wake(env, slot, changes);
  }
  // The leader's log is about to be judged by its new end: followers whose sessions were heard of
  // without naming this partition count as heard of here.
  void hear_followers(Env& env, Slot slot, Partition& partition);
  // The disk answered a read of the partition's log.
  void on_read(Env& env, Slot slot, log::ReadDone done);
  // A broker registered anew or changed its state: its sessions look at everything once more.
  void on_broker_changed(Env& env, NodeId broker);
  void on_removed(Env& env, Slot slot);
  void on_deadline(Env& env, SessionAt at, std::uint64_t generation);
  [[nodiscard]] const SessionCache& sessions() const { return sessions_; }
  void describe(StateVisitor& v) const;

 private:
  struct Watch {
    SessionAt session = 0;
    std::uint32_t interest = 0;
    bool operator==(const Watch&) const = default;
  };
  struct ReadFor {
    SessionAt session = 0;
    std::uint64_t generation = 0;
    PartAt part;  // of the answer
    std::uint32_t interest = 0;
  };

  // ---- arrival (fetches.cpp)
  using Request = protocol::FetchRequest;
  std::optional<SessionAt> open_session(Env& env, const rpc::Request& request, const Request& asked,
                                        protocol::ErrorCode& error);
  std::optional<SessionAt> resume(Env& env, const rpc::Request& request, const Request& asked,
                                  protocol::ErrorCode& error);
  void admit(Env& env, SessionAt at, const Request& asked);
  void take_interests(SessionAt at, const Request& asked);
  static void mark_denied(const Env& env, Session& session, const security::TopicFilter& filter);
  void forget(Env& env, SessionAt at, const Request& asked);
  void serve(Env& env, SessionAt at, std::int64_t max_wait_ms);
  void watch_deadline(Env& env, SessionAt at);
  void refuse(Env& env, const rpc::Request& request, protocol::ErrorCode error);
  void abandon(Env& env, SessionAt at);
  void close_session(Env& env, SessionAt at);

  void wake(Env& env, Slot slot, Changes changes);

  // ---- looking (fetch_look.cpp)
  // Moves what the session's dirty partitions have to say into found_. Returns whether an answer is
  // worth sending; the caller then collects it, or else puts it back.
  bool gather(Env& env, Session& session, Arrival arrival);
  void put_back(Session& session);

  // ---- answering (fetch_answer.cpp)
  void collect(Env& env, SessionAt at);
  // Whether the partition may have something to say to the next fetch, too. kFirst: it has records
  // that found no room in this one.
  enum class Again : std::uint8_t { kNo, kYes, kFirst };
  Again collect_one(Env& env, SessionAt at, const Finding& finding, std::int64_t& budget);
  static void collect_error(Env& env, Session& session, const Finding& finding);
  [[nodiscard]] static log::ReadResult read(Env& env, const Session& session,
                                            const Finding& finding, std::int64_t budget);
  void drop_reads(Env& env, SessionAt at);
  void answer(Env& env, SessionAt at);

  void watch(SessionAt at, std::uint32_t interest, Slot slot);
  void unwatch(SessionAt at, std::uint32_t interest, Slot slot);
  std::vector<Watch>& watches(Slot slot);

  SessionCache sessions_;
  std::vector<std::vector<Watch>> watches_;  // by slot
  std::map<std::pair<Slot, log::Ticket>, ReadFor> reads_;
  // Empty between calls: storage of on_change(), and of gather() for the collect() after it.
  std::vector<std::pair<SessionAt, std::uint64_t>> woken_;
  std::vector<Finding> found_;
  std::vector<std::uint32_t> again_;  // scratch of collect()
};

}  // namespace logarium::replica
