#include "viz/model/labels.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>

#include "sim/world/types.hpp"

namespace logarium::viz {
namespace {

// The first letter of each word that is no number, and the number: "broker-2" is "b2".
std::string brief_name(std::string_view name) {
  const std::size_t dash = name.rfind('-');
  if (dash == std::string_view::npos) return std::string(name.substr(0, 1));
  const std::string_view number = name.substr(dash + 1);
  const bool digits = !number.empty() && std::all_of(number.begin(), number.end(),
                                                     [](char c) { return c >= '0' && c <= '9'; });
  if (!digits) return std::string(name);
  std::string out;
  bool start = true;
  for (const char c : name.substr(0, dash)) {
    if (start) out += c;
    start = c == '-' || c == '_' || c == '.';
  }
  return out.append(number);
}

}  // namespace

Labels::Labels(std::vector<trace::NodeInfo> nodes, std::map<Uuid, std::string> topics,
               std::vector<std::string> faults)
    : nodes_(std::move(nodes)), topics_(std::move(topics)), faults_(std::move(faults)) {
  // A client called bank-1 does not take "b1" from broker-1.
  std::map<std::string, int> seen, of_servers;
  for (std::uint32_t i = 0; i < nodes_.size(); ++i) {
    ++seen[brief_name(nodes_[i].name)];
    if (is_server(i)) ++of_servers[brief_name(nodes_[i].name)];
  }
  for (std::uint32_t i = 0; i < nodes_.size(); ++i) {
    const std::string brief = brief_name(nodes_[i].name);
    briefs_.push_back((is_server(i) ? of_servers : seen)[brief] == 1 ? brief : nodes_[i].name);
    if (is_server(i) && !is_zookeeper(i)) servers_.emplace(nodes_[i].id, i);
  }
  zookeeper_mode_ = trace::has_zookeeper(nodes_);
}

std::size_t Labels::zookeeper_servers() const {
  std::size_t count = 0;
  for (std::uint32_t i = 0; i < nodes_.size(); ++i) count += is_zookeeper(i) ? 1U : 0U;
  return count;
}

std::string Labels::what(std::uint32_t node) const {
  const trace::NodeInfo& info = nodes_[node];
  if (is_zookeeper(node)) return "ZooKeeper server " + info.name.substr(info.name.rfind('-') + 1);
  if (is_server(node)) {
    const std::string kind = info.kind == "combined" ? "broker and controller" : info.kind;
    const std::string place = rack(node);
    return fmt::format("{} {}{}", kind, info.id.value(), place.empty() ? "" : " in " + place);
  }
  if (info.name == "admin") return "admin client";
  const std::size_t dash = std::min(info.name.rfind('-'), info.name.size());
  const std::string family = info.name.substr(0, dash);
  if (family == "producer" || family == "consumer") {
    return dash == info.name.size() ? family : family + " " + info.name.substr(dash + 1);
  }
  const auto found = clients_.find(family);
  return (found == clients_.end() ? "client " : found->second + " ") + info.name;
}

std::string Labels::rack(std::uint32_t node) const {
  const auto at = racks_.find(nodes_[node].id);
  return at == racks_.end() || !is_server(node) ? std::string() : "rack " + at->second;
}

void Labels::keep_names_of_clients() {
  for (std::uint32_t i = 0; i < nodes_.size(); ++i) {
    if (!is_server(i)) briefs_[i] = nodes_[i].name;
  }
}

std::string Labels::brief_of(NodeId id) const {
  const auto at = servers_.find(id);
  return at == servers_.end() ? fmt::format("?{}", id.value()) : briefs_[at->second];
}

std::string Labels::topic(const Uuid& id) const {
  if (id == kMetadataPartition.topic) return "metadata";
  const auto at = topics_.find(id);
  return at == topics_.end() ? to_string(id) : at->second;
}

std::string Labels::partition(PartitionRef ref) const {
  if (ref == kMetadataPartition) return "metadata";
  return fmt::format("{}-{}", topic(ref.topic), ref.partition.value());
}

void Labels::name_group(const std::string& name) { groups_[group_ref(name)] = name; }

void Labels::describe_group(const std::string& name, Members members) {
  group_members_[group_ref(name)] = members;
}

Labels::Members Labels::members_of(GroupRef ref) const {
  const auto at = group_members_.find(ref);
  return at == group_members_.end() ? Members{} : at->second;
}

std::string Labels::group(GroupRef ref) const {
  const auto at = groups_.find(ref);
  return at == groups_.end() ? fmt::format("{:08x}", ref.value() >> 32) : at->second;
}

void Labels::name_member(MemberRef ref, std::uint32_t node) { members_[ref] = node; }

std::string Labels::member(MemberRef ref) const {
  const auto at = members_.find(ref);
  return at == members_.end() ? fmt::format("?{:08x}", ref.value() >> 32) : briefs_[at->second];
}

std::string Labels::transactional_id(TransactionRef ref) const {
  const auto at = ids_.find(ref);
  return at == ids_.end() ? fmt::format("{:08x}", ref.value() >> 32) : at->second;
}

std::string Labels::producer(ProducerId id) const {
  const auto at = producers_.find(id);
  return at == producers_.end() ? fmt::format("producer id {}", id.value())
                                : transactional_id(at->second);
}

std::string Labels::producer(ProducerId id, ProducerEpoch epoch) const {
  if (!producers_.contains(id)) return fmt::format("{} (epoch {})", producer(id), epoch.value());
  return fmt::format("{} (producer id {}, epoch {})", producer(id), id.value(), epoch.value());
}

void Labels::name_settings(std::map<std::string, std::string, std::less<>> settings) {
  settings_ = std::move(settings);
}

std::string Labels::setting(std::string_view name) const {
  const auto at = settings_.find(name);
  return at == settings_.end() ? std::string() : at->second;
}

std::string Labels::timeout(std::string_view name) const {
  const std::string value = setting(name);
  std::int64_t ms = 0;
  const auto [stop, error] = std::from_chars(value.data(), value.data() + value.size(), ms);
  constexpr std::int64_t kMost = 1'000'000'000'000;  // what is longer has no end in a run
  const bool known = error == std::errc() && stop == value.data() + value.size() && ms >= 0;
  if (value.empty() || !known || ms > kMost) return std::string(name);
  return fmt::format("{}, {}", name, how_long(milliseconds(ms)));
}

std::string Labels::fault(std::int32_t fault, std::int32_t kind) const {
  if (fault >= 0 && static_cast<std::size_t>(fault) < faults_.size()) {
    return faults_[static_cast<std::size_t>(fault)];
  }
  return fault_kind_text(kind);
}

std::optional<PartitionRef> Labels::find_partition(std::string_view name,
                                                   const trace::View& view) const {
  for (const trace::PartitionView& partition : view.partitions()) {
    if (this->partition(partition.ref) == name) return partition.ref;
  }
  return std::nullopt;
}

std::optional<std::uint32_t> Labels::find_node(std::string_view name) const {
  for (std::uint32_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].name == name || briefs_[i] == name) return i;
  }
  return std::nullopt;
}

std::string fault_kind_text(std::int32_t kind) {
  if (kind < 0 || kind >= static_cast<std::int32_t>(world::kFaultKinds)) return "?";
  const auto known = static_cast<world::FaultKind>(kind);
  return std::string(known == world::FaultKind::kCut ? "network partition"
                                                     : world::fault_name(known));
}

std::string how_long(Duration duration) {
  const std::int64_t unit = duration < milliseconds(1) ? 1'000
                            : duration < seconds(1)    ? 1'000'000
                                                       : 1'000'000'000;
  const std::int64_t step = unit > 1'000 && duration.ns < 10 * unit ? unit / 10 : unit;
  return to_string(round_to(duration, Duration{step}));
}

std::string offset_text(Offset offset) {
  return offset < Offset(0) ? "?" : fmt::format("{}", offset.value());
}

std::string counted(std::int64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

}  // namespace logarium::viz
