#pragma once
// Links: one per direction between two nodes that ever talked, each with its options, its own
// random stream and what the running faults make of it. A link without faults pays one branch.

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/hash.hpp"
#include "engine/base/message.hpp"
#include "engine/base/random.hpp"
#include "sim/world/options.hpp"
#include "sim/world/types.hpp"

namespace logarium::world {

using LinkIndex = std::uint32_t;

// The delays that faults add to one message. Each counts until its fault ends.
struct Hindrance {
  Instant unhindered{0};  // its arrival without them
  std::vector<std::pair<FaultId, Duration>> delays = {};
};

// What the link does with one message, decided when it is sent.
struct Passage {
  Hindrance hindrance;
  bool dropped = false;  // lost; tcp retransmits it
  bool filtered = false;
  bool silenced = false;      // filtered, and nobody is told
  bool duplicated = false;    // datagram: arrives twice
  bool out_of_order = false;  // datagram: does not wait for earlier messages
};

// The part of a message that a link with a bandwidth limit has sent.
struct Sent {
  static constexpr std::int64_t kPerByte =
      1'000'000;  // so a rate per second is one per microsecond
  std::int64_t parts = 0;
  bool all = false;
  [[nodiscard]] std::int64_t bytes() const { return parts / kPerByte; }
};

class Links {
 public:
  Links(const NetworkOptions& options, Random root) : options_(options), root_(root) {}

  // Nodes are numbered in the order of adding. A link's random stream comes from both names.
  void add_node(std::string_view name) { names_.push_back(hash_text(name)); }
  // The link from one node to another; made when it is new.
  [[nodiscard]] LinkIndex get(std::uint32_t from, std::uint32_t to);
  [[nodiscard]] bool cut(LinkIndex link) const { return !faults_.empty() && links_[link].cut; }
  // In either direction.
  [[nodiscard]] bool cut_between(std::uint32_t a, std::uint32_t b) const;
  // Whether a link between the two loses a twentieth of its packets, by itself or through a fault.
  // Less rarely holds a connection up for a second.
  [[nodiscard]] bool lossy_between(std::uint32_t a, std::uint32_t b) const;
  // Whether the link is transmitting, or has paused for much less time than its last message took.
  [[nodiscard]] bool saturated(std::uint32_t from, std::uint32_t to, Instant now) const {
    const auto found = index_.find({from, to});
    if (found == index_.end()) return false;
    const Link& link = links_[found->second];
    return link.bytes_per_second > 0 && link.busy_until + link.last_wire_time / 3 > now;
  }
  // The mean, with the faults that delay all messages.
  [[nodiscard]] Duration round_trip(std::uint32_t a, std::uint32_t b) const {
    const auto there = index_.find({a, b}), back = index_.find({b, a});
    if (there == index_.end() || back == index_.end()) return {};
    return distance(there->second) + distance(back->second);
  }
  // With the delays of the faults that have not ended.
  [[nodiscard]] Instant arrival(const Hindrance& hindrance) const {
    Instant out = hindrance.unhindered;
    for (const auto& [id, by] : hindrance.delays) {
      if (tally(id) != nullptr) out = out + by;
    }
    return out;
  }
  // One latency without faults.
  [[nodiscard]] Duration latency(LinkIndex link);
  // The way of a SYN or a retransmission, which meets the faults that delay every message.
  [[nodiscard]] Hindrance crossing(LinkIndex link, Instant now, FaultCounts& counts);
  [[nodiscard]] Passage pass(LinkIndex link, Instant now, const Exchange& exchange,
                             FaultCounts& counts);
  // Sends up to `room` more bytes of a message of `bytes`, for no longer than `most`. Returns how
  // long that takes.
  [[nodiscard]] Duration transmit(LinkIndex link, Instant now, Duration most, std::int64_t bytes,
                                  std::int64_t room, Sent& sent);
  [[nodiscard]] Duration busy_for(LinkIndex link, Instant now) const {
    return std::max(links_[link].busy_until, now) - now;
  }
  // How long `bytes` take to leave; no time at all without a limit.
  [[nodiscard]] Duration wire_time(LinkIndex link, std::int64_t bytes) const;
  // Counts a message for the faults that limit the link's bandwidth. False if none does.
  [[nodiscard]] bool count_limit(LinkIndex link, FaultCounts& counts);
  // Draws whether the link loses a retransmission.
  [[nodiscard]] bool loses(LinkIndex link, FaultCounts& counts) {
    return loses(links_[link], counts);
  }
  // A message or an attempt to connect did not get through the link's cut.
  void count_cut(LinkIndex link, FaultCounts& counts);
  // Nor did a retransmission; its messages are counted already.
  void count_cut_again(LinkIndex link) { count_hit(links_[link], FaultKind::kCut); }
  // A filter or delay runs that chooses among the messages.
  [[nodiscard]] bool any_selects() const { return selecting_ > 0; }
  // The first of them that would take the request, or the response to it, if that left now.
  [[nodiscard]] std::optional<FaultId> first_to_take(NodeIndex server,
                                                     const Exchange& request) const;
  // For Exchange::ends.
  [[nodiscard]] std::uint64_t ends(NodeIndex client, NodeIndex server) const {
    return fold(names_[client.value()], names_[server.value()]);
  }
  [[nodiscard]] bool has_bandwidth(LinkIndex link) const {
    return links_[link].bytes_per_second > 0;
  }
  // The mean latency, with the faults that delay every message.
  [[nodiscard]] Duration distance(LinkIndex link) const { return links_[link].distance; }
  [[nodiscard]] std::uint32_t from(LinkIndex link) const { return links_[link].from; }
  [[nodiscard]] std::uint32_t to(LinkIndex link) const { return links_[link].to; }
  // What was sent so far, by link in the order in which the links were made.
  [[nodiscard]] std::vector<Traffic> traffic() const;
  // The longest that a message may be on its way as long as there is no fault; empty where links
  // lose messages or have a limit by themselves. Between any two of these nodes; without them, of
  // all.
  [[nodiscard]] std::optional<Duration> longest_way(const std::vector<NodeIndex>& among) const;
  // False: no link has, or ever had, a bandwidth limit or the distance for windows.
  [[nodiscard]] bool any_measured() const { return any_measured_; }

  // Sets the options of one direction, now and for good.
  void set_options(std::uint32_t from, std::uint32_t to, const LinkOptions& options);
  void begin_fault(FaultId id, const LinkFault& fault);
  void end_fault(FaultId id);
  // One node more on a side of a running fault, which names some there already.
  enum class Side : std::uint8_t { kFrom, kTo };
  void add_to_side(FaultId id, Side side, NodeIndex node);
  void name_topic(Uuid id, const std::string& name);
  // Null when no such fault runs.
  [[nodiscard]] const Tally* tally(FaultId id) const;
  [[nodiscard]] const NetworkOptions& options() const { return options_; }
  [[nodiscard]] bool is_stream(LinkIndex link) const {
    return options_.transport == Transport::kTcp || has_tcp_node(links_[link]);
  }

 private:
  struct Link {
    std::uint32_t from = 0, to = 0;
    LinkOptions options;
    Random random;
    // What the faults make of it:
    bool cut = false;
    bool plain = true;  // no loss, and no `faults`
    std::int64_t bytes_per_second = 0;
    bool limited_by_fault = false;
    Duration distance = {};
    std::vector<FaultId> faults;  // beside cuts, in order
    Instant busy_until{0};        // the end of transmit()
    Duration last_wire_time = {};
    std::uint64_t messages = 0;  // that passed
  };
  [[nodiscard]] bool has_tcp_node(const Link& link) const;
  struct Running {
    LinkFault fault;
    Selector selector;
  };

  [[nodiscard]] static bool covers(const LinkFault& fault, std::uint32_t from, std::uint32_t to);
  void apply_faults(Link& link);
  void retire(FaultId id);
  void pass_faults(Link& link, const Exchange& exchange, Passage& passage, FaultCounts& counts);
  void count_hit(const Link& link, FaultKind kind);
  [[nodiscard]] bool loses(Link& link, FaultCounts& counts);

  NetworkOptions options_;
  bool any_measured_ = false;
  std::size_t selecting_ = 0;  // running faults
  Random root_;
  std::vector<std::uint64_t> names_;  // hashed
  std::vector<Link> links_;
  std::map<std::pair<std::uint32_t, std::uint32_t>, LinkIndex> index_;
  std::map<std::pair<std::uint32_t, std::uint32_t>, LinkOptions> pairs_;
  std::map<FaultId, Running> faults_;
  // Running faults that have reached their count. They cost a message nothing.
  std::map<FaultId, Running> spent_;
};

}  // namespace logarium::world
