#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "engine/base/ensure.hpp"
#include "sim/scenario/binding.hpp"
#include "sim/scenario/check.hpp"
#include "sim/scenario/check_faults.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/faults/members.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/faults/schedule.hpp"
#include "sim/scenario/internal_topics.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/servers.hpp"

namespace logarium::scenario {
namespace {

// Draws every number that is drawn once. Each key draws from a stream named after its path, so
// that changing one number leaves all others as they were.
class Resolver final : public Visitor {
 public:
  explicit Resolver(Random random, bool least_configs = false)
      : random_(random), least_configs_(least_configs) {}

  void number(const Field& f, Number& member, const NumberRule& rule) override {
    const bool once =
        member.shape == Number::Shape::kPick || member.shape == Number::Shape::kLogUniform;
    const bool later = rule.draws == Draws::kPerNode || rule.draws == Draws::kPerRecord ||
                       (rule.draws == Draws::kPerMessage && !once);
    if (later || member.is_constant()) return;
    Random stream = random_.derive(f.name);
    member = Number::constant(member.draw(stream));
  }
  void number(const Field& f, std::optional<Number>& member, const NumberRule& rule) override {
    if (member) number(f, *member, rule);
  }
  void integer(const Field&, std::int64_t&, const NumberRule&) override {}
  void text(const Field&, std::string&, TextKind) override {}
  void texts(const Field&, std::vector<std::string>&, TextKind) override {}
  void flag(const Field&, bool&) override {}
  void word(const Field& f, const WordBound& member) override {
    if (member.picks == nullptr || member.picks->empty()) return;
    Random stream = random_.derive(f.name);
    member.set(member.member, (*member.picks)[stream.below(member.picks->size())]);
    member.picks->clear();
  }
  void config(const Field& f, ConfigMap& member, ConfigKind) override {
    const Random random = random_.derive(f.name);
    for (auto& [name, value] : member) {
      Random stream = random.derive(name);
      if (value.number)
        value.text =
            std::to_string(least_configs_ ? value.number->least() : value.number->draw(stream));
      if (!value.pick.empty())
        value.text = value.pick[least_configs_ ? 0 : stream.below(value.pick.size())];
      value.number.reset();
      value.pick.clear();
    }
  }
  void counts(const Field&, std::map<std::string, std::int64_t>&) override {}
  void integers(const Field&, std::vector<std::int64_t>&) override {}
  void integer_lists(const Field&, std::vector<std::vector<std::int64_t>>&) override {}
  void object(const Field& f, const Bound& member) override { inside(f.name, 0, member); }
  void object(const Field& f, const OptionalBound& member) override {
    if (member.has(member.self)) inside(f.name, 0, member.get(member.self));
  }
  void list(const Field& f, const ListBound& member) override {
    for (std::size_t i = 0; i < member.size(member.self); ++i) {
      inside(f.name, i, member.at(member.self, i));
    }
  }
  void choice(const ChoiceBound& member) override {
    const int which = member.get(member.self);
    if (which < 0) return;
    const Random outer = random_;
    random_ = outer.derive(member.infos[static_cast<std::size_t>(which)].name);
    member.fields(member.self, which, *this);
    random_ = outer;
  }

 private:
  void inside(std::string_view name, std::size_t index, const Bound& member) {
    const Random outer = random_;
    random_ = outer.derive(name, index);
    member.fields(member.self, *this);
    random_ = outer;
  }
  Random random_;
  bool least_configs_;
};

// A fault once, or as many single ones as its interval allows within the chaos phase.
void expand(const Fault& fault, const Random& random, Plan& plan) {
  Random once = random.derive("once");
  if (!once.chance_ppm(fault.chance.draw(once))) return;
  const std::int64_t times = fault.times.draw(once);
  Random intervals = random.derive("every");
  std::int64_t at = 0;
  for (std::int64_t n = 0; n < (fault.every ? times : 1); ++n) {
    Fault one = fault;
    Resolver resolver(random.derive("occurrence", static_cast<std::size_t>(n)));
    one.fields(resolver);
    one.chance = Number::constant(1'000'000);
    if (fault.every) {
      at += fault.every->draw(intervals);
      if (at >= plan.chaos.ns) {
        one.every = Number::constant(at);
        if (n == 0) plan.too_rare.push_back(std::move(one));
        return;
      }
      if (n == kRepetitionsMax) return plan.too_frequent.push_back(fault);
      one.every.reset();
      one.times = Fault{}.times;
      one.at = Number::constant(at);
      // Chance sets when it strikes: that may be too late.
      one.needed_once = !std::exchange(one.optional, true);
    }
    plan.model.faults.push_back(std::move(one));
  }
}

// Why values that were drawn one by one exclude each other, like a heartbeat interval above the
// session timeout; else empty.
std::string conflict_in(ConfigKind kind, const ConfigMap& given, const ConfigMap& config) {
  return given != config && check_configs(kind, given).empty() ? check_configs(kind, config) : "";
}

// Takes the configs with a conflict from another draw, and returns the last conflict.
template <class Draw>
std::string replace_conflicts(const Model& given, Model& model, const Draw& draw) {
  std::optional<Model> again;
  const auto other = [&]() -> const Model& { return again ? *again : again.emplace(draw()); };
  std::string last;
  const auto conflicts = [&last](ConfigKind kind, const ConfigMap& before,
                                 const ConfigMap& config) {
    const std::string conflict = conflict_in(kind, before, config);
    if (!conflict.empty()) last = conflict;
    return !conflict.empty();
  };
  Cluster& cluster = model.cluster;
  const auto at_broker = [&](const BrokerOverride& own) {
    return conflicts(ConfigKind::kServer, broker_config(given.cluster, own.broker),
                     broker_config(cluster, own.broker));
  };
  if (conflicts(ConfigKind::kServer, given.cluster.config, cluster.config) ||
      std::ranges::any_of(cluster.per_broker, at_broker)) {
    cluster.config = other().cluster.config;
    cluster.per_broker = other().cluster.per_broker;
  }
  for (std::size_t i = 0; i < model.clients.size(); ++i) {
    Client& client = model.clients[i];
    const auto kind =
        client.kind == ClientKind::kProducer ? ConfigKind::kProducer : ConfigKind::kConsumer;
    if (conflicts(kind, given.clients[i].config, client.config))
      client.config = other().clients[i].config;
    if (conflicts(ConfigKind::kProducer, given.clients[i].producer_config, client.producer_config))
      client.producer_config = other().clients[i].producer_config;
  }
  return last;
}

// After many conflicts, configs take the least or first of their values, which read() has checked.
Model drawn(const Model& given, const Random& random) {
  constexpr std::size_t kAttempts = 100;
  const auto draw = [&](std::size_t attempt) {
    Model model = given;
    Resolver resolver(attempt == 0 ? random : random.derive("again", attempt),
                      attempt == kAttempts);
    model.fields(resolver);
    return model;
  };
  Model model = draw(0);
  for (std::size_t attempt = 1; attempt <= kAttempts; ++attempt) {
    const std::string conflict = replace_conflicts(given, model, [&] { return draw(attempt); });
    if (conflict.empty()) break;
    if (attempt == 1) model.partial_settings.push_back("configs were drawn again: " + conflict);
  }
  return model;
}

// What waits for a fault that chance left out never has its moment, and a file may not name it.
void leave_out_waiting(std::vector<Fault>& faults) {
  std::size_t left_out = 1;
  while (left_out > 0) {
    std::set<std::string> labels;
    for (const Fault& fault : faults) labels.insert(fault.label);
    const auto in_vain = [&labels](const std::optional<When>& when) {
      return when && when->what == when_fault() && !labels.contains(when->of);
    };
    for (Fault& fault : faults) {
      if (in_vain(fault.until)) fault.until.reset();
    }
    left_out = std::erase_if(faults, [&](const Fault& fault) {
      const auto* end = fault.action.as<faults::End>();
      return (!fault.after.empty() && !labels.contains(fault.after)) || in_vain(fault.when) ||
             (end != nullptr && !labels.contains(end->label));
    });
  }
}

}  // namespace

bool is_too_rare(const Model& model, const Fault& fault) {
  return fault.every && fault.every->least() >= course_of(model).chaos.greatest();
}

bool is_too_frequent(const Model& model, const Fault& fault) {
  return fault.every && fault.times.least() > kRepetitionsMax &&
         fault.every->greatest() < course_of(model).chaos.least() / (kRepetitionsMax + 1);
}

Joining joining_members(const Model& model, const std::string& group) {
  Joining sum;
  for (const Fault& fault : model.faults) {
    const auto* join = fault.action.as<faults::Join>();
    if (join == nullptr || join->group != group) continue;
    // A fault `after` a repeated one fires as often as that. A plan lists each repetition.
    const Fault* first = &fault;
    for (std::size_t i = 0; i < model.faults.size() && !first->after.empty(); ++i) {
      const auto before = std::ranges::find(model.faults, first->after, &Fault::label);
      if (before != model.faults.end()) first = &*before;
    }
    const std::int64_t listed =
        first == &fault ? 1 : std::ranges::count(model.faults, first->label, &Fault::label);
    const std::int64_t most = first->every ? kJoiningMax : listed;
    sum.least = std::min(kJoiningMax, sum.least + listed * join->members.least());
    sum.most = std::min(kJoiningMax, sum.most + most * join->members.greatest());
  }
  return sum;
}

Fault resolve(const Fault& fault, const Random& random) {
  Fault out = fault;
  Resolver resolver(random);
  out.fields(resolver);
  out.every = fault.every;
  return out;
}

When resolve(When when, const Random& random) {
  Resolver resolver(random);
  when.fields(resolver);
  return when;
}

void resolve(const Bound& object, const Random& random) {
  Resolver resolver(random);
  object.fields(object.self, resolver);
}

Plan resolve(const Model& model, std::uint64_t seed) {
  ENSURE(model.sites == nullptr);
  Plan plan;
  plan.seed = seed;
  plan.model = model;
  const Random random = Random(seed).derive("scenario");
  Course course = course_of(model);
  Random phases = random.derive("phases");
  plan.chaos = {course.chaos.draw(phases)};
  plan.heal = course.heal;
  plan.quiesce_within = {course.quiesce_within.draw(phases)};
  plan.model.seed = static_cast<std::int64_t>(seed & 0x3fffffffffffffffULL);

  plan.model.faults.clear();
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    Fault fault = model.faults[i];
    fault.origin = i;
    if (is_too_rare(model, fault)) {
      plan.too_rare.push_back(fault);
    } else {
      expand(fault, random.derive("fault", i), plan);
    }
  }
  std::vector<Fault> faults = std::exchange(plan.model.faults, {});
  plan.model = drawn(plan.model, random);
  const auto starts_late = [&plan](const Client& client) {
    return client.start.duration() >= plan.chaos + plan.quiesce_within;
  };
  if (std::ranges::count(model.phases, PhaseKind::kQuiesce, &Phase::kind) == 0 &&
      std::ranges::any_of(plan.model.clients, starts_late))
    plan.quiesce_within =
        std::max(plan.quiesce_within, Duration{model.duration.greatest()} - plan.chaos);
  if (has_groups(plan.model)) add_offsets_topic(plan.model);
  if (has_transactions(plan.model)) add_transaction_topic(plan.model);
  // Over tcp nothing comes twice: a scenario that draws its network has this fault in the other
  // case only.
  if (plan.model.network.mode == NetworkMode::kTcp) {
    std::erase_if(faults,
                  [](const Fault& f) { return f.action.as<faults::Duplicate>() != nullptr; });
  }
  leave_out_waiting(faults);
  plan.model.faults = std::move(faults);
  return plan;
}

}  // namespace logarium::scenario
