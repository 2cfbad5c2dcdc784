#include "sim/world/links.hpp"

#include <algorithm>

#include "engine/base/ensure.hpp"
#include "engine/protocol/enveloping.hpp"
#include "sim/world/exchanges.hpp"

namespace logarium::world {
namespace {

[[nodiscard]] bool contains(const std::vector<NodeIndex>& set, std::uint32_t node) {
  return set.empty() || std::find(set.begin(), set.end(), NodeIndex(node)) != set.end();
}

// Draws nothing when it always happens.
[[nodiscard]] bool happens(Random& random, std::int64_t ppm) {
  return ppm >= kAlwaysPpm || random.chance_ppm(ppm);
}

[[nodiscard]] bool matches(const LinkFault& fault, std::int16_t api_key, Message::Direction way) {
  return (!fault.api_key || *fault.api_key == api_key) &&
         (!fault.direction || *fault.direction == way);
}

// A fault of every message is a property of the link.
[[nodiscard]] bool selects(const LinkFault& fault) {
  return fault.api_key || fault.selection.partitions || !fault.selection.group.empty();
}

// A fault that selects keeps a request from later ones. A delay that is never spent adds to what
// they do.
[[nodiscard]] bool competes(const LinkFault& fault) {
  return selects(fault) && (fault.kind == FaultKind::kFilter || fault.messages_max);
}

[[nodiscard]] bool delays_all(const LinkFault& fault) {
  return fault.kind == FaultKind::kDelay && !selects(fault) && !fault.direction &&
         !fault.messages_max && fault.ppm >= kAlwaysPpm && fault.selection.nth <= 1 &&
         fault.selection.version_min == 0 && fault.selection.version_max == Selection().version_max;
}

}  // namespace

LinkIndex Links::get(std::uint32_t from, std::uint32_t to) {
  const auto [found, fresh] = index_.try_emplace({from, to}, static_cast<LinkIndex>(links_.size()));
  if (!fresh) return found->second;
  Link link;
  link.from = from;
  link.to = to;
  const auto pair = pairs_.find({from, to});
  link.options = pair == pairs_.end() ? options_.link : pair->second;
  link.random = root_.derive("link", fold(names_[from], names_[to]));
  links_.push_back(std::move(link));
  apply_faults(links_.back());
  return found->second;
}

bool Links::covers(const LinkFault& fault, std::uint32_t from, std::uint32_t to) {
  if (from == to) return false;
  if (contains(fault.from, from) && contains(fault.to, to)) return true;
  return fault.ways == Ways::kBoth && contains(fault.from, to) && contains(fault.to, from);
}

bool Links::cut_between(std::uint32_t a, std::uint32_t b) const {
  return std::any_of(faults_.begin(), faults_.end(), [a, b](const auto& running) {
    const LinkFault& fault = running.second.fault;
    return fault.kind == FaultKind::kCut && (covers(fault, a, b) || covers(fault, b, a));
  });
}

bool Links::lossy_between(std::uint32_t a, std::uint32_t b) const {
  const auto lossy = [this](std::uint32_t from, std::uint32_t to) {
    const auto found = index_.find({from, to});
    if (found == index_.end()) return false;
    const Link& link = links_[found->second];
    constexpr std::int64_t kHeavyPpm = 50'000;
    return link.options.loss_ppm >= kHeavyPpm ||
           std::ranges::any_of(link.faults, [this](FaultId id) {
             const LinkFault& fault = faults_.at(id).fault;
             return fault.kind == FaultKind::kLoss && fault.ppm >= kHeavyPpm;
           });
  };
  return lossy(a, b) || lossy(b, a);
}

void Links::apply_faults(Link& link) {
  link.cut = false;
  link.bytes_per_second = link.options.bytes_per_second;
  link.limited_by_fault = false;
  link.distance = link.options.latency.mean();
  link.faults.clear();
  for (const auto& [id, running] : faults_) {
    const LinkFault& fault = running.fault;
    if (!covers(fault, link.from, link.to)) continue;
    if (fault.kind == FaultKind::kCut) {
      link.cut = true;
    } else if (fault.kind == FaultKind::kBandwidth) {
      if (link.bytes_per_second == 0 || fault.bytes_per_second < link.bytes_per_second) {
        link.bytes_per_second = fault.bytes_per_second;
        link.limited_by_fault = true;
      }
    } else {
      link.faults.push_back(id);
      if (delays_all(fault)) link.distance = link.distance + fault.delay.mean();
    }
  }
  if (link.bytes_per_second > 0 || link.distance * 2 > kLocalRoundTrip) any_measured_ = true;
  link.plain = link.faults.empty() && link.options.loss_ppm == 0;
}

Duration Links::latency(LinkIndex index) {
  Link& link = links_[index];
  return link.options.latency.draw(link.random);
}

bool Links::loses(Link& link, FaultCounts& counts) {
  bool lost = link.options.loss_ppm > 0 && happens(link.random, link.options.loss_ppm);
  for (const FaultId id : link.faults) {
    Running& running = faults_.find(id)->second;
    if (running.fault.kind != FaultKind::kLoss) continue;
    if (!happens(link.random, running.fault.ppm)) continue;
    running.selector.count();
    lost = true;
  }
  if (lost) counts.add(FaultKind::kLoss);
  return lost;
}

bool Links::has_tcp_node(const Link& link) const {
  return std::any_of(options_.tcp_nodes.begin(), options_.tcp_nodes.end(),
                     [&](std::uint32_t node) { return node == link.from || node == link.to; });
}

void Links::pass_faults(Link& link, const Exchange& exchange, Passage& passage,
                        FaultCounts& counts) {
  const bool datagram = options_.transport == Transport::kDatagram && !has_tcp_node(link);
  const auto slow = [&](FaultId id, const LinkFault& fault) {
    passage.hindrance.delays.emplace_back(id, fault.delay.draw(link.random));
    counts.add(fault.kind);
  };
  const Message& message = *exchange.message.body;
  std::vector<FaultId> spent;
  const auto hits = [&](FaultId id, Running& one) {
    if (competes(one.fault) && exchange.hidden_from(id)) return false;
    const bool hit = matches(one.fault, protocol::carried_api_key(message), message.direction()) &&
                     one.selector.takes(exchange, link.random);
    if (hit && one.selector.spent()) spent.push_back(id);
    return hit;
  };
  for (const FaultId id : link.faults) {
    Running& running = faults_.find(id)->second;
    const LinkFault& fault = running.fault;
    switch (fault.kind) {
      case FaultKind::kDelay:
        if (hits(id, running)) slow(id, fault);
        break;
      case FaultKind::kReorder:
        // Over tcp a connection keeps its order; messages of other connections overtake.
        if (!happens(link.random, fault.ppm)) break;
        slow(id, fault);
        running.selector.count();
        passage.out_of_order = datagram;
        break;
      case FaultKind::kDuplicate:
        // Over tcp duplicates arise from retries of requests only.
        if (!datagram || !happens(link.random, fault.ppm)) break;
        passage.duplicated = true;
        running.selector.count();
        counts.add(FaultKind::kDuplicate);
        break;
      case FaultKind::kFilter:
        if (!hits(id, running)) break;
        passage.filtered = true;
        passage.silenced = fault.silent;
        counts.add(FaultKind::kFilter);
        break;
      default:
        break;
    }
  }
  for (const FaultId id : spent) retire(id);
}

void Links::retire(FaultId id) {
  const LinkFault& fault = spent_.insert(faults_.extract(id)).position->second.fault;
  for (Link& link : links_) {
    if (covers(fault, link.from, link.to)) apply_faults(link);
  }
}

Hindrance Links::crossing(LinkIndex index, Instant now, FaultCounts& counts) {
  Hindrance out{now + latency(index)};
  Link& link = links_[index];
  for (const FaultId id : link.faults) {
    Running& running = faults_.at(id);
    if (!delays_all(running.fault)) continue;
    out.delays.emplace_back(id, running.fault.delay.draw(link.random));
    running.selector.count();
    counts.add(FaultKind::kDelay);
  }
  return out;
}

Duration Links::wire_time(LinkIndex link, std::int64_t bytes) const {
  const std::int64_t rate = links_[link].bytes_per_second;
  return rate == 0 ? Duration{} : microseconds(bytes * Sent::kPerByte / rate);
}

Duration Links::transmit(LinkIndex index, Instant now, Duration most, std::int64_t bytes,
                         std::int64_t room, Sent& sent) {
  Link& link = links_[index];
  const std::int64_t rate = link.bytes_per_second;
  const std::int64_t end = std::min(bytes, sent.bytes() + room);
  const std::int64_t left = end * Sent::kPerByte - sent.parts;
  const std::int64_t most_us = most.ns / microseconds(1).ns;
  const std::int64_t needed_us = rate == 0 ? 0 : left / rate;
  sent.all = needed_us <= most_us && end == bytes;
  sent.parts += needed_us <= most_us ? left : most_us * rate;
  link.busy_until = now + microseconds(std::min(needed_us, most_us));
  link.last_wire_time = wire_time(index, bytes);
  return link.busy_until - now;
}

bool Links::count_limit(LinkIndex link, FaultCounts& counts) {
  if (!links_[link].limited_by_fault) return false;
  counts.add(FaultKind::kBandwidth);
  count_hit(links_[link], FaultKind::kBandwidth);
  return true;
}

Passage Links::pass(LinkIndex index, Instant now, const Exchange& exchange, FaultCounts& counts) {
  Link& link = links_[index];
  ++link.messages;
  Passage passage;
  passage.hindrance.unhindered = now + link.options.latency.draw(link.random);
  if (link.plain) return passage;
  passage.dropped = loses(link, counts);
  pass_faults(link, exchange, passage, counts);
  return passage;
}

void Links::count_hit(const Link& link, FaultKind kind) {
  for (auto& [id, running] : faults_) {
    const LinkFault& fault = running.fault;
    // The lowest limit holds.
    const bool holds =
        kind != FaultKind::kBandwidth || fault.bytes_per_second == link.bytes_per_second;
    if (fault.kind == kind && holds && covers(fault, link.from, link.to)) running.selector.count();
  }
}

void Links::count_cut(LinkIndex link, FaultCounts& counts) {
  counts.add(FaultKind::kCut);
  count_hit(links_[link], FaultKind::kCut);
}

std::optional<FaultId> Links::first_to_take(NodeIndex server, const Exchange& request) const {
  const std::uint32_t client = request.sender.value();
  const std::int16_t api_key = protocol::carried_api_key(*request.message.body);
  for (const auto& [id, running] : faults_) {
    const LinkFault& fault = running.fault;
    if (!competes(fault)) continue;
    const bool there = matches(fault, api_key, Message::Direction::kRequest) &&
                       covers(fault, client, server.value());
    const bool back = matches(fault, api_key, Message::Direction::kResponse) &&
                      covers(fault, server.value(), client) && has_response(*request.message.body);
    if ((there || back) && running.selector.would_take(request)) return id;
  }
  return std::nullopt;
}

std::vector<Traffic> Links::traffic() const {
  std::vector<Traffic> out;
  out.reserve(links_.size());
  for (const Link& link : links_) {
    out.push_back({NodeIndex(link.from), NodeIndex(link.to), link.messages});
  }
  return out;
}

std::optional<Duration> Links::longest_way(const std::vector<NodeIndex>& among) const {
  Duration longest;
  bool sure = true;
  const auto look = [&](const LinkOptions& link) {
    longest = std::max(longest, link.latency.max());
    sure = sure && link.loss_ppm == 0 && link.bytes_per_second == 0;
  };
  if (among.empty()) {
    look(options_.link);
    for (const auto& [ends, link] : pairs_) look(link);
  }
  for (const NodeIndex from : among) {
    for (const NodeIndex to : among) {
      const auto own = pairs_.find({from.value(), to.value()});
      if (from != to) look(own == pairs_.end() ? options_.link : own->second);
    }
  }
  return sure ? std::optional(longest) : std::nullopt;
}

void Links::set_options(std::uint32_t from, std::uint32_t to, const LinkOptions& options) {
  pairs_[{from, to}] = options;
  const auto found = index_.find({from, to});
  if (found == index_.end()) return;
  links_[found->second].options = options;
  apply_faults(links_[found->second]);
}

void Links::begin_fault(FaultId id, const LinkFault& fault) {
  ENSURE(fault.kind != FaultKind::kBandwidth || fault.bytes_per_second > 0);
  faults_.emplace(id, Running{fault, Selector(fault.selection, fault.ppm, fault.messages_max)});
  if (selects(fault)) ++selecting_;
  for (Link& link : links_) {
    if (covers(fault, link.from, link.to)) apply_faults(link);
  }
}

void Links::add_to_side(FaultId id, Side side, NodeIndex node) {
  const auto found = faults_.find(id);
  if (found == faults_.end()) return;
  LinkFault& fault = found->second.fault;
  (side == Side::kFrom ? fault.from : fault.to).push_back(node);
  for (Link& link : links_) apply_faults(link);
}

void Links::name_topic(Uuid id, const std::string& name) {
  for (auto& [fault, running] : faults_) running.selector.selection().name_topic(id, name);
}

const Tally* Links::tally(FaultId id) const {
  const auto& all = spent_.contains(id) ? spent_ : faults_;
  const auto found = all.find(id);
  return found == all.end() ? nullptr : &found->second.selector.tally();
}

void Links::end_fault(FaultId id) {
  const bool spent = spent_.contains(id);
  const auto ended = (spent ? spent_ : faults_).extract(id);
  if (!ended) return;
  const LinkFault& fault = ended.mapped().fault;
  if (selects(fault)) --selecting_;
  for (Link& link : links_) {
    if (covers(fault, link.from, link.to)) apply_faults(link);
  }
}

}  // namespace logarium::world
