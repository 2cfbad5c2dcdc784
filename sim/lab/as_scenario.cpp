#include "sim/lab/as_scenario.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <set>
#include <utility>

#include "engine/base/note_replica.hpp"
#include "engine/base/printable.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/codec.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/lab/plans.hpp"
#include "sim/outcome/refusals.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/faults/members.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/scenario_file.hpp"

namespace logarium::lab {
namespace {

using scenario::Fault;
using scenario::Model;
using scenario::Number;

// Simulated clients need their time, too, after all that the real ones did.
constexpr Duration kMoreChaos = seconds(20);
constexpr Duration kQuiesce = seconds(150);
constexpr Duration kChaosMax = seconds(86'000);
// Simulated members join or leave within this time, and a reset of offsets ends within it.
constexpr Duration kGroupChange = milliseconds(250);
constexpr std::int64_t kRateMax = 100'000LL * 3600;

scenario::ConfigValue config_value(std::string text) { return {std::move(text), {}, {}}; }
Duration in_whole_ms(Duration time) { return milliseconds(time.whole_ms()); }

Duration since_ready(const Lab& lab, Instant time) {
  return std::min(time - *lab.run().driver().ready_at(), kChaosMax - kMoreChaos);
}

// The lab's own model, with as much chaos as there has been and some more.
Model base_model(const Lab& lab) {
  Model model = lab.run().plan().model;
  const Duration lived = seconds(since_ready(lab, lab.run().world().now()).whole_ms() / 1000);
  const Duration chaos = std::max(lived + kMoreChaos, lab.run().plan().chaos);
  model.schema.clear();
  model.proves.clear();
  model.strict = false;
  model.duration = Number::of(chaos + kQuiesce);
  model.phases = {{.kind = scenario::PhaseKind::kChaos, .lasts = Number::of(chaos)},
                  {.kind = scenario::PhaseKind::kHeal},
                  {.kind = scenario::PhaseKind::kQuiesce, .within = Number::of(kQuiesce)}};
  model.expect = {};
  std::erase_if(model.topics, [](const auto& topic) { return metadata::is_internal(topic.name); });
  return model;
}

// What a posted fault counts from its POST counts from ready here, and what the test ended lasts as
// long as it did.
void place_in_time(const Lab& lab, std::size_t index, Fault& fault) {
  const Duration came = in_whole_ms(since_ready(lab, lab.faults().came(index)));
  if (!fault.every && !fault.when && fault.after.empty()) {
    fault.at = Number::of(came + (fault.at ? fault.at->duration() : Duration{}));
  }
  const scenario::Realised* struck = nullptr;  // last
  for (const scenario::Realised& one : lab.run().driver().realised()) {
    if (one.fault == index) struck = &one;
  }
  const auto* selection = fault.action.as<scenario::faults::MessageSelection>();
  const bool counted = selection != nullptr && selection->hits_max();
  const bool open_ended = fault.action.descriptor().can_last() && !fault.lasts && !fault.until;
  if (open_ended && struck != nullptr && struck->lasted && !counted) {
    fault.lasts = Number::of(in_whole_ms(*struck->lasted) + milliseconds(1));
  }
}

class Exporter {
 public:
  explicit Exporter(const Lab& lab) : lab_(lab), run_(lab.run()), model_(base_model(lab)) {}

  std::string text() {
    if (model_.network.latency == Number::of(kLabLatency)) {
      model_.network.latency = {
          Number::Shape::kExponential, 0, milliseconds(40).ns, milliseconds(1).ns, {}};
    }
    add_topics();
    add_producers();
    find_resets();
    add_consumers();
    add_auditor();
    for (std::size_t i = 0; i < model_.faults.size(); ++i) {
      Fault& fault = model_.faults[i];
      place_in_time(lab_, i, fault);
      for (auto* targets : {&fault.action->target, &fault.action->from, &fault.action->to})
        rename(*targets);
      if (fault.when) rename(fault.when->from);
      if (fault.until) rename(fault.until->from);
    }
    for (const Reset& reset : resets_) {
      if (Fault& fault = model_.faults[reset.fault]; fault.at) {
        fault.at = Number::of(reset.at);
        fault.delay = Fault{}.delay;
      }
    }
    model_.faults.insert(model_.faults.end(), absences_.begin(), absences_.end());
    leave_out_what_does_not_read();
    model_.story = "A lab run, with simulated clients instead of the real ones.";
    if (!left_out_.empty())
      model_.story += fmt::format(" Left out: {}.", fmt::join(left_out_, "; "));
    return scenario::write(model_);
  }

 private:
  // What one client wrote to one topic.
  struct Writes {
    const Attempt* first = nullptr;
    Instant last;
    std::int64_t acked = 0, records = 0;
    std::int64_t bytes = 0, sent_bytes = 0;  // before and after compression
  };

  // A reset of offsets that the coordinator accepted, so the group had no members.
  struct Reset {
    std::string group;
    std::size_t fault = 0, realised = 0;  // indexes
    Duration at;                          // in the scenario
  };

  [[nodiscard]] Duration time_of(Instant time) const {
    return in_whole_ms(since_ready(lab_, time));
  }

  [[nodiscard]] bool knows_topic(const std::string& name) const {
    const auto is_it = [&name](const scenario::Topic& topic) { return topic.name == name; };
    return std::any_of(model_.topics.begin(), model_.topics.end(), is_it) ||
           std::any_of(model_.faults.begin(), model_.faults.end(), [&](const Fault& fault) {
             const auto* creates = fault.action.as<scenario::faults::CreateTopic>();
             return creates != nullptr && is_it(creates->topic);
           });
  }

  [[nodiscard]] std::vector<std::string> all_topics() const {
    std::vector<std::string> names;
    for (const scenario::Topic& topic : model_.topics) names.push_back(topic.name);
    return names;
  }

  // Those that clients have made.
  void add_topics() {
    metadata::ImageRef image;
    for (const NodeIndex node : run_.driver().roster().servers) {
      const server::ServerNode* server = checkers::server_at(run_.world(), node);
      const metadata::ImageRef own = server == nullptr ? nullptr : server->image();
      if (own != nullptr && (image == nullptr || own->position() > image->position())) image = own;
    }
    std::map<std::string, scenario::Topic> made;
    for (const auto& [ref, placed] : run_.driver().watch().partitions()) {
      const std::string* name = run_.driver().watch().name_of(ref.topic);
      if (name == nullptr || metadata::is_internal(*name) || knows_topic(*name)) continue;
      scenario::Topic& topic = made[*name];
      topic.name = *name;
      topic.partitions = Number::constant(ref.partition.value() + 1);
      topic.replication_factor =
          Number::constant(static_cast<std::int64_t>(placed.replicas.size()));
      if (image == nullptr) continue;
      for (const auto& [key, value] : image->config(metadata::ResourceType::kTopic, *name)) {
        const bool fits =
            scenario::config_problem(scenario::ConfigKind::kTopic, key, value).empty();
        if (fits) topic.config[key] = config_value(value);
      }
    }
    for (auto& [name, topic] : made) model_.topics.push_back(std::move(topic));
  }

  // A client whose node is the one that `client(ID)` names from now on.
  scenario::Client& add_client(const std::string& id, scenario::ClientKind kind, Instant since) {
    constexpr std::size_t kNameMax = 200;
    std::string name = id.empty() ? "anonymous" : id.substr(0, kNameMax);
    for (char& c : name) c = std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' ? c : '_';
    const auto is_taken = [&name](const auto& other) {
      return scenario::client_name(other) == name;
    };
    while (name == "broker" || name == "controller" || name == "admin" ||
           std::any_of(model_.clients.begin(), model_.clients.end(), is_taken)) {
      name += '_';
    }
    nodes_[id].push_back(fmt::format("client({}-1)", name));
    scenario::Client& client = model_.clients.emplace_back();
    client.kind = kind;
    client.name = name;
    const auto real = lab_.clients().all().find(id);
    const std::string user =
        real == lab_.clients().all().end() ? "" : lab_.user_of(real->second.node);
    if (const auto& users = model_.cluster.security.users;
        std::count(users.begin(), users.end(), user) > 0) {
      client.user = user;
    } else if (!model_.cluster.security.acls.empty()) {
      // The scenario has no ACLs for the auditor, or for a user that the test created.
      client.user = "exported";
      model_.cluster.security.acls.push_back({client.user, {"all"}, {}, "*", "*", "*"});
    }
    client.start = Number::of(time_of(since));
    return client;
  }

  static std::int64_t uncompressed_size(protocol::Codec codec, ByteView bytes) {
    if (codec == protocol::Codec::kNone) return std::ssize(bytes);
    const auto records = protocol::decompress(codec, bytes);
    return records.ok() ? std::ssize(records.value()) : std::ssize(bytes);
  }

  void add_producers() {
    std::map<std::pair<std::string, std::string>, Writes> all;
    for (const Attempt& attempt : lab_.ledger().attempts()) {
      if (!knows_topic(*attempt.topic) || !attempt.batch.readable()) continue;
      Writes& writes = all[{attempt.client->id, *attempt.topic}];
      if (writes.first == nullptr) writes.first = &attempt;
      const bool done = attempt.outcome == Attempt::Outcome::kAcked || attempt.acks == 0;
      const std::int64_t records = std::max(attempt.batch.record_count, 1);
      writes.last = attempt.sent;
      writes.acked += done ? records : 0;
      writes.records += records;
      const ByteView sent = attempt.batch.payload().view();
      writes.sent_bytes += std::ssize(sent);
      writes.bytes += uncompressed_size(attempt.batch.codec(), sent);
    }
    for (const auto& [key, writes] : all) add_producer(writes);
  }

  void add_producer(const Writes& writes) {
    const Attempt& first = *writes.first;
    const Instant since = lab_.feed().timestamps().waits_since(first);
    scenario::Client& client = add_client(first.client->id, scenario::ClientKind::kProducer, since);
    const std::int64_t records = writes.acked > 0 ? writes.acked : writes.records;
    const std::int64_t took_ms = std::max<std::int64_t>((writes.last - since).whole_ms(), 100);
    client.topic = *first.topic;
    client.records = Number::constant(records);
    client.rate = Number::constant(std::min((records * 1000 / took_ms + 1) * 3600, kRateMax));
    client.value_size =
        Number::constant(std::clamp<std::int64_t>(writes.bytes / writes.records, 8, 1 << 19));
    if (first.batch.codec() != protocol::Codec::kNone &&
        first.batch.codec() <= protocol::Codec::kZstd) {
      client.config["compression.type"] =
          config_value(std::string(protocol::name_of(first.batch.codec())));
      const std::int64_t percent =
          writes.sent_bytes * 100 / std::max<std::int64_t>(writes.bytes, 1);
      client.random_bytes = Number::constant(std::min<std::int64_t>(percent, 100) * 10'000);
    }
    client.config["acks"] = config_value(first.acks == 0 ? "0" : first.acks == 1 ? "1" : "all");
    const bool idempotent = first.batch.has_producer_id() && first.acks == -1;
    client.config["enable.idempotence"] = config_value(idempotent ? "true" : "false");
    if (first.batch.is_transactional()) left_out_.push_back("the transactions of " + client.name);
    if (first.acks != 0) model_.expect.at_least["acked"] = 1;
  }

  // Topics that these clients were sent records of, and since when.
  [[nodiscard]] std::pair<std::vector<std::string>, Instant> read_by(
      const std::vector<NodeIndex>& readers) const {
    std::set<std::string> topics;
    Instant since = run_.world().now();
    for (const auto& [key, first] : lab_.ledger().reads()) {
      if (std::find(readers.begin(), readers.end(), key.first) == readers.end()) continue;
      const std::string* topic = run_.driver().watch().name_of(key.second.topic);
      if (topic != nullptr && knows_topic(*topic)) topics.insert(*topic);
      since = std::min(since, first);
    }
    return {{topics.begin(), topics.end()}, since};
  }

  void find_resets() {
    const auto& all = run_.driver().realised();
    for (std::size_t i = 0; i < all.size(); ++i) {
      const auto* reset = model_.faults[all[i].fault].action.as<scenario::faults::ResetOffsets>();
      if (reset == nullptr || run::not_done_of(run_, all[i].fault).times > 0) continue;
      Duration at = in_whole_ms(all[i].at);
      for (const auto& [id, real] : lab_.clients().all()) {
        if (!real.groups.contains(reset->group)) continue;
        for (const auto& [faults, period] : real.groups.at(reset->group).active) {
          if (faults <= i) at = std::max(at, time_of(period.to) + kGroupChange * 2);
        }
      }
      // Members may join, read and leave between two resets.
      for (const Reset& earlier : resets_) {
        if (earlier.group == reset->group) at = std::max(at, earlier.at + kGroupChange * 3);
      }
      resets_.push_back({reset->group, all[i].fault, i, at});
    }
  }

  // The member is out of its group during each reset, as the real one was.
  void add_absences(scenario::Client& client, const Client::Membership& member) {
    auto known = member.active.begin();  // the requests that follow the previous reset
    Duration back = client.start.duration();
    for (const Reset& reset : resets_) {
      if (reset.group != client.group) continue;
      const auto next = member.active.upper_bound(reset.realised);
      if (std::exchange(known, next) != next) {
        scenario::faults::Leave leave;
        leave.target = {fmt::format("client({}-1)", client.name)};
        absences_.emplace_back().action = scenario::Action(leave);
        absences_.back().at =
            Number::of(std::max(time_of(std::prev(next)->second.to), back + kGroupChange));
      }
      if (next == member.active.end()) return;
      back = std::max(time_of(next->second.from), reset.at + kGroupChange);
      if (next == member.active.begin()) {
        client.start = Number::of(back);
      } else {
        absences_.back().lasts = Number::of(back - absences_.back().at->duration());
      }
    }
  }

  void add_consumers() {
    for (const auto& [id, real] : lab_.clients().all()) {
      bool is_member = false;
      for (const auto& [group, membership] : real.groups) {
        if (!membership.joined) {
          if (real.transactional_ids.empty())
            left_out_.push_back(
                printable(fmt::format("the offsets that {} committed for group {}", id, group)));
          continue;
        }
        is_member = true;
        add_member(id, group, membership);
      }
      const auto [topics, since] = read_by({real.node});
      if (is_member || topics.empty()) continue;
      add_client(id, scenario::ClientKind::kConsumer, since).assign = topics;
    }
  }

  void add_member(const std::string& id, const std::string& group,
                  const Client::Membership& member) {
    std::vector<std::string> topics =
        read_by(run_.driver().roster().foreign_members.at(group)).first;
    // Only records tell what a group reads.
    if (topics.empty()) topics = all_topics();
    scenario::Client& client = add_client(id, scenario::ClientKind::kConsumer, member.since);
    client.group = group;
    client.topics = std::move(topics);
    add_absences(client, member);
    if (member.newer_protocol) {
      client.config["group.protocol"] = config_value("consumer");
    } else {
      client.config["session.timeout.ms"] = config_value(std::to_string(member.session_timeout_ms));
      client.config["heartbeat.interval.ms"] =
          config_value(std::to_string(std::clamp(member.session_timeout_ms / 3, 1, 3000)));
    }
  }

  // It reads all, so that the simulator counts duplicates.
  void add_auditor() {
    const std::vector<std::string> topics = all_topics();
    if (topics.empty() || model_.clients.empty()) return;
    add_client("auditor", scenario::ClientKind::kConsumer, *run_.driver().ready_at()).assign =
        topics;
    nodes_["auditor"].pop_back();
  }

  void rename(std::vector<std::string>& targets) const {
    std::vector<std::string> out;
    for (const std::string& text : targets) {
      const scenario::Target target = *scenario::parse_target(text).target;
      const std::size_t before = out.size();
      for (const auto& [id, nodes] : nodes_) {
        if (target.kind != scenario::TargetKind::kClient ||
            !scenario::fits_pattern(target.name, id))
          continue;
        out.insert(out.end(), nodes.begin(), nodes.end());
      }
      if (out.size() == before) out.push_back(text);
    }
    targets = std::move(out);
  }

  // Faults and clients may name what the scenario has not: a client that never came, say.
  void leave_out_what_does_not_read() {
    for (bool again = true; again;) {
      const scenario::ReadResult read = scenario::read(scenario::write(model_), "");
      again = leave_out(read.problems, "clients[", model_.clients, &scenario::Client::name) ||
              leave_out(read.problems, "faults[", model_.faults, &Fault::label);
    }
  }

  template <class T>
  bool leave_out(const std::vector<scenario::Problem>& problems, std::string_view list,
                 std::vector<T>& items, std::string T::*name) {
    std::map<std::size_t, std::string> wrong;
    for (const scenario::Problem& problem : problems) {
      if (!problem.path.starts_with(list)) continue;
      std::size_t index = 0;
      std::from_chars(&problem.path[list.size()], &problem.path.back(), index);
      if (index < items.size()) wrong.try_emplace(index, problem.message);
    }
    for (const auto& [index, why] : wrong)
      left_out_.push_back(fmt::format("{} ({})", items[index].*name, why));
    for (auto one = wrong.rbegin(); one != wrong.rend(); ++one) {
      items.erase(items.begin() + static_cast<std::ptrdiff_t>(one->first));
    }
    return !wrong.empty();
  }

  const Lab& lab_;
  const run::Run& run_;
  Model model_;
  std::map<std::string, std::vector<std::string>> nodes_;  // targets, by client.id
  std::vector<Reset> resets_;
  std::vector<Fault> absences_;
  std::vector<std::string> left_out_;
};

}  // namespace

std::string as_scenario(const Lab& lab) { return Exporter(lab).text(); }

std::string as_it_ran(const Lab& lab) {
  Model model = base_model(lab);
  const scenario::Driver& driver = lab.run().driver();
  // Each is told by its first strike; one that never struck by a trigger that never comes.
  for (Fault& fault : model.faults) {
    Fault plain;
    plain.label = fault.label;
    plain.lasts = fault.lasts;
    plain.action = fault.action;
    plain.when.emplace().what = static_cast<int>(note_index<note::DirectoryOffline>());
    fault = std::move(plain);
  }
  for (auto one = driver.realised().rbegin(); one != driver.realised().rend(); ++one) {
    model.faults[one->fault].when.reset();
    model.faults[one->fault].at = Number::of(std::min(one->at, kChaosMax - kMoreChaos));
  }
  std::set<std::string> labels;
  for (Fault& fault : model.faults) {
    if (!labels.insert(fault.label).second) fault.label.clear();
  }
  return scenario::write(model);
}

}  // namespace logarium::lab
