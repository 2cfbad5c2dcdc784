#pragma once
// CauseLog: why clients waited, and when. A few times per simulated second it asks Blame about each
// client that has been waiting for a while. It schedules nothing, so it does not change the run.

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "engine/base/flat_map.hpp"
#include "engine/base/hash.hpp"
#include "engine/base/note_transaction.hpp"
#include "sim/observers/blame.hpp"
#include "sim/observers/client_feed.hpp"
#include "sim/observers/renewed_sessions.hpp"

namespace logarium::run {

class CauseLog {
 public:
  struct Party {
    enum class Kind : std::uint8_t {
      kWriter,
      kReader,
      kOffsetCommit,
      kTransaction,
      kLeader,
      kProducerId,
      kPartition,   // for real producers that have not written to it yet
      kBacklog,     // a reader that is behind, whether it makes progress or not
      kReplication  // the same for a partition's followers
    };
    Kind kind = Kind::kWriter;
    std::uint32_t id = 0;  // a WriterId, a ReaderId, or the client's node
    PartitionRef partition = {};
    auto operator<=>(const Party&) const = default;
    friend std::uint64_t key_number(const Party& party) {
      return fold(fold(key_number(party.partition), party.id),
                  static_cast<std::uint64_t>(party.kind));
    }
  };
  [[nodiscard]] static Party party_of(const history::Committer& who);
  struct Phase {
    Instant from, to;
    Cause cause;
  };

  // `quotas`: whether responses may have throttle times.
  void on_event(const Scene& scene, const world::EventView& event, bool quotas);
  [[nodiscard]] bool due(Instant now) const { return now >= next_look_; }
  // REQUIRES: the feeds have told the history what waits now.
  void look(const Scene& scene, ClientFeed& feed, const RealClients* real);

  // They cover the period without a gap.
  [[nodiscard]] std::vector<Phase> phases(const Party& party, const history::Period& period) const;

 private:
  void on_message(const world::EventView& event, const Message& message);
  void on_transaction(const note::TransactionChanged& changed, Instant now, Duration lead);
  void on_producer_id(NodeIndex client, protocol::ErrorCode error, Instant now);
  void on_offset_commit(const Scene& scene, NodeIndex client, NodeIndex broker,
                        const Message& response);
  void on_injected(const world::EventView& event, const Note& note);
  void follow_throttles(const Scene& scene, const world::EventView& event);
  void on_secured(const world::EventView& event, const Received& received);
  void on_lost(const Scene& scene, const world::LostMessage& lost);
  void on_note(const Scene& scene, NodeIndex node, const Note& note);
  void look_at_all_writers(const Scene& scene, const history::History& history, const Blame& blame);
  void look_at_full_buffers(const history::History& history, const Blame& blame, Instant now);
  void add(const Party& party, const Cause& found, Instant now);
  // Adds the cause that `find` returns, unless this look takes the party's last cause to go on.
  template <class Find>
  void ask(const Party& party, Instant now, const Find& find);

  struct Member {
    GroupRef group;
    MemberRef id;
    bool is_static = false;
  };
  Clues clues_;
  RenewedSessions sessions_;
  // The event in which a broker last took each client's lookup of a transaction coordinator.
  std::map<NodeIndex, std::uint64_t> producer_lookups_;
  std::map<NodeIndex, Member> members_;      // simulated ones that run
  FlatMap<Party, std::vector<Phase>> seen_;  // from the first to the last look with that cause
  // Errors that faults have put into responses, by the sending event and the API.
  std::map<std::pair<std::uint64_t, std::int16_t>, protocol::ErrorCode> injected_;
  std::map<NodeIndex, Clues::Answer>
      producer_ids_;  // a real client's last response, after an error
  Instant last_look_{0}, next_look_{0}, next_buffers_{0};
  std::size_t asked_ = 0;  // parties, in the last look
  Instant next_full_look_{0};
  bool full_look_ = true;
};

// Whether it is a response of SASL with an error.
[[nodiscard]] bool refuses_login(const Message& response);

}  // namespace logarium::run
