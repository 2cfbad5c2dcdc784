#include "sim/explore/simplify.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <string>

#include "engine/base/time.hpp"
#include "sim/scenario/number.hpp"

namespace logarium::explore {
namespace {

using Kind = Tree::Kind;

// What makes the scenario what it is, and the lists that have steps of their own.
constexpr std::array<std::string_view, 12> kKept = {"$schema",  "name",   "story",   "seed",
                                                    "duration", "proves", "phases",  "expect",
                                                    "budget",   "faults", "clients", "topics"};
constexpr std::array<std::string_view, 3> kLists = {"faults", "clients", "topics"};

bool has(std::span<const std::string_view> names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

// Without such a member a client would write more records.
bool is_rate_below_default(const scenario::json::Member& one) {
  const auto rate = scenario::parse_unit(scenario::Unit::kRate, one.value.text);
  return one.key == "rate" && rate.ok && rate.value < scenario::Client().rate.value();
}

// Walks over all members that may be taken out, an object before what it holds, and takes out the
// one whose turn it is.
class MemberWalk {
 public:
  MemberWalk(std::size_t depth, bool of_faults, std::size_t turn)
      : depth_(depth), turn_(turn), of_faults_(of_faults) {}
  // Whether it was found.
  bool take_out(Tree& scenario) {
    for (std::size_t i = 0; i < scenario.members.size(); ++i) {
      if (has(kKept, scenario.members[i].key)) continue;
      if (at(scenario, i, 1)) return true;
    }
    for (const std::string_view key : kLists) {
      Tree* const list = member(scenario, key);
      if (list == nullptr || (key == "faults" && !of_faults_)) continue;
      for (Tree& item : list->items) {
        if (inside(item, 2)) return true;
      }
    }
    return false;
  }
  [[nodiscard]] std::size_t seen() const { return seen_; }

 private:
  bool at(Tree& object, std::size_t i, std::size_t depth) {
    if (depth > depth_ || is_rate_below_default(object.members[i])) return false;
    if (seen_++ == turn_) {
      object.members.erase(object.members.begin() + static_cast<std::ptrdiff_t>(i));
      return true;
    }
    return inside(object.members[i].value, depth + 1);
  }
  bool inside(Tree& value, std::size_t depth) {
    for (std::size_t i = 0; i < value.members.size(); ++i) {
      if (at(value, i, depth)) return true;
    }
    return std::any_of(value.items.begin(), value.items.end(),
                       [&](Tree& item) { return inside(item, depth); });
  }
  std::size_t depth_, turn_;
  bool of_faults_;
  std::size_t seen_ = 0;
};

std::int64_t count_of(const Tree& tree, std::string_view key, std::int64_t otherwise) {
  const scenario::json::Member* const cluster = tree.find("cluster");
  const auto* const count = cluster == nullptr ? nullptr : cluster->value.find(key);
  return count == nullptr || count->value.kind != Kind::kNumber ? otherwise : count->value.number;
}
void set_count(Tree& tree, std::string_view key, std::int64_t count) {
  if (member(tree, "cluster") == nullptr) set(tree, "cluster", Tree::object());
  set(*member(tree, "cluster"), key, Tree::of(count));
}

void replace_all(std::string& text, const std::string& from, const std::string& to) {
  for (std::size_t at = text.find(from); at != std::string::npos; at = text.find(from, at)) {
    text.replace(at, from.size(), to);
    at += to.size();
  }
}

void swap_ids(Tree& ids, std::int64_t a, std::int64_t b) {
  if (ids.kind == Kind::kNumber)
    ids.number = ids.number == a ? b : ids.number == b ? a : ids.number;
  for (Tree& item : ids.items) swap_ids(item, a, b);
}

// Two brokers change their numbers, wherever the scenario names them.
void swap_brokers(Tree& value, std::int64_t a, std::int64_t b) {
  const std::string one = "broker(" + std::to_string(a) + ")";
  const std::string other = "broker(" + std::to_string(b) + ")";
  replace_all(value.text, one, "broker(-)");
  replace_all(value.text, other, one);
  replace_all(value.text, "broker(-)", other);
  for (scenario::json::Member& inner : value.members) {
    const bool lists_brokers = inner.key == "assignment" || inner.key == "replicas";
    lists_brokers ? swap_ids(inner.value, a, b) : swap_brokers(inner.value, a, b);
  }
  for (Tree& item : value.items) swap_brokers(item, a, b);
}

// The cluster's list under the key; null when it has none.
std::vector<Tree>* id_list(Tree& tree, std::string_view key) {
  Tree* const cluster = member(tree, "cluster");
  Tree* const ids = cluster == nullptr ? nullptr : member(*cluster, key);
  return ids == nullptr ? nullptr : &ids->items;
}

// Brokers that have ids of their own keep them.
void remove_listed_broker(Tree& tree, std::vector<Tree>& ids, std::size_t place) {
  const std::int64_t id = ids[place].number;
  ids.erase(ids.begin() + static_cast<std::ptrdiff_t>(place));
  Tree* const overrides = member(*member(tree, "cluster"), "per broker");
  if (overrides == nullptr) return;
  std::erase_if(overrides->items,
                [id](const Tree& one) { return one.find("broker")->value.number == id; });
}

std::vector<Tree*> leaves_of(Tree& tree, std::span<const std::string_view> keys) {
  std::vector<Tree*> out;
  for (const Leaf& leaf : leaves(tree)) {
    if (has(keys, leaf.key)) out.push_back(leaf.value);
  }
  return out;
}
std::size_t count_leaves(const Tree& tree, std::span<const std::string_view> keys) {
  Tree copy = tree;
  return leaves_of(copy, keys).size();
}

constexpr std::array<std::string_view, 7> kCounts = {
    "partitions", "replication.factor", "count", "records", "members", "accounts", "transactions"};
constexpr std::array<std::string_view, 3> kSets = {"brokers", "controllers", "servers"};

// Lists of nodes that a fault names.
std::vector<Tree*> target_lists(Tree& tree) {
  std::vector<Tree*> out;
  const auto add = [&out](Tree& value) {
    if (value.kind == Kind::kList && value.items.size() > 1) out.push_back(&value);
  };
  for (Tree& fault : items(tree, "faults")) {
    for (scenario::json::Member& action : fault.members) {
      add(action.value);
      for (const std::string_view key : {"target", "from", "to"}) {
        if (Tree* const list = member(action.value, key)) add(*list);
      }
    }
  }
  return out;
}

constexpr std::array<std::string_view, 1> kRates = {"rate"};
constexpr std::array<std::string_view, 10> kAmounts = {
    "at", "for", "delay", "start", "share", "by", "drift", "pause", "aborts", "restart after"};

// What a text such as "5s" or "12%" says, and how it is rounded, the roughest way first.
struct Amount {
  scenario::Unit unit = scenario::Unit::kDuration;
  std::int64_t value = 0;
};
constexpr std::size_t kRoundings = 4;
constexpr std::array<std::int64_t, kRoundings> kTimeSteps = {
    seconds(1).ns, milliseconds(100).ns, milliseconds(10).ns, milliseconds(1).ns};
constexpr std::array<std::int64_t, kRoundings> kShareSteps = {100'000, 10'000, 1'000, 100};

std::optional<Amount> amount_of(const Tree& value) {
  if (value.kind != Kind::kText) return std::nullopt;
  for (const auto unit : {scenario::Unit::kDuration, scenario::Unit::kShare, scenario::Unit::kRate,
                          scenario::Unit::kDrift}) {
    const scenario::UnitValue parsed = scenario::parse_unit(unit, value.text);
    if (parsed.ok) return Amount{unit, parsed.value};
  }
  return std::nullopt;
}

// False when it is as round already.
bool round_to(Tree& value, std::size_t rounding, bool may_grow) {
  const std::optional<Amount> amount = amount_of(value);
  if (!amount) return false;
  const bool is_time = amount->unit == scenario::Unit::kDuration;
  const std::int64_t step = is_time ? kTimeSteps[rounding] : kShareSteps[rounding];
  const std::int64_t half = amount->value < 0 ? -step / 2 : step / 2;
  std::int64_t rounded = (amount->value + (may_grow ? half : 0)) / step * step;
  if (rounded == 0 && amount->value > 0) rounded = may_grow ? step : amount->value;
  if (rounded == amount->value) return false;
  value = Tree::of(scenario::unit_text(amount->unit, rounded));
  return true;
}

}  // namespace

Simplification fewer(std::string_view list, std::size_t at_once) {
  return {list, [=](const Tree& tree) { return (item_count(tree, list) + at_once - 1) / at_once; },
          [=](Tree& tree, std::size_t step) {
            std::vector<Tree>& all = items(tree, list);
            const std::size_t from = std::min(all.size(), step * at_once);
            const std::size_t to = std::min(all.size(), from + at_once);
            const auto begin = all.begin();
            all.erase(begin + static_cast<std::ptrdiff_t>(from),
                      begin + static_cast<std::ptrdiff_t>(to));
            return from < to;
          }};
}

Simplification fewer_settings(std::size_t depth, bool of_faults) {
  return {"settings",
          [=](const Tree& tree) {
            Tree copy = tree;
            MemberWalk walk(depth, of_faults, ~std::size_t{0});
            walk.take_out(copy);
            return walk.seen();
          },
          [=](Tree& tree, std::size_t step) {
            return MemberWalk(depth, of_faults, step).take_out(tree);
          }};
}

Simplification fewer_brokers() {
  return {"brokers",
          [](const Tree& tree) { return static_cast<std::size_t>(count_of(tree, "brokers", 3)); },
          [](Tree& tree, std::size_t step) {
            const std::int64_t last = count_of(tree, "brokers", 3);
            const std::int64_t broker = last - static_cast<std::int64_t>(step);
            if (last <= 1) return false;
            if (std::vector<Tree>* const ids = id_list(tree, "broker ids")) {
              remove_listed_broker(tree, *ids, static_cast<std::size_t>(broker - 1));
            } else {
              swap_brokers(tree, broker, last);
            }
            set_count(tree, "brokers", last - 1);
            return true;
          }};
}

Simplification fewer_controllers() {
  return {"controllers", [](const Tree&) { return std::size_t{2}; },
          [](Tree& tree, std::size_t step) {
            const std::int64_t now = count_of(tree, "controllers", 3);
            const std::int64_t wanted = step == 0 ? 1 : 3;
            if (wanted >= now) return false;
            if (std::vector<Tree>* const ids = id_list(tree, "controller ids"))
              ids->resize(static_cast<std::size_t>(wanted));
            set_count(tree, "controllers", wanted);
            return true;
          }};
}

Simplification smaller_counts() {
  return {"counts", [](const Tree& tree) { return 2 * count_leaves(tree, kCounts); },
          [](Tree& tree, std::size_t step) {
            Tree& count = *leaves_of(tree, kCounts)[step / 2];
            const std::int64_t wanted = step % 2 == 0 ? 1 : count.number / 2;
            if (wanted < 1 || wanted >= count.number) return false;
            count.number = wanted;
            return true;
          }};
}

Simplification lower_rates() {
  constexpr std::array<std::int64_t, 3> kPerSecond = {10, 20, 50};
  return {"rates", [=](const Tree& tree) { return kPerSecond.size() * count_leaves(tree, kRates); },
          [=](Tree& tree, std::size_t step) {
            Tree& rate = *leaves_of(tree, kRates)[step / kPerSecond.size()];
            const std::optional<Amount> now = amount_of(rate);
            const std::int64_t wanted = kPerSecond[step % kPerSecond.size()] * 3600;
            if (!now || now->value <= wanted) return false;
            rate = Tree::of(scenario::unit_text(scenario::Unit::kRate, wanted));
            return true;
          }};
}

Simplification shorter_waits() {
  constexpr std::array<std::int64_t, 2> kLeft = {10, 2};  // a tenth, a half
  constexpr std::array<std::string_view, 1> kAt = {"at"};
  return {"waits", [=](const Tree& tree) { return kLeft.size() * count_leaves(tree, kAt); },
          [=](Tree& tree, std::size_t step) {
            const std::vector<Tree*> all = leaves_of(tree, kAt);
            const std::int64_t here = amount_of(*all[step / kLeft.size()])->value;
            std::int64_t before = 0;
            for (const Tree* one : all) {
              const std::int64_t at = amount_of(*one)->value;
              if (at < here) before = std::max(before, at);
            }
            const std::int64_t wait = here - before;
            const std::int64_t less = wait - wait / kLeft[step % kLeft.size()];
            if (wait <= seconds(1).ns) return false;
            for (Tree* one : all) {
              const std::int64_t at = amount_of(*one)->value;
              if (at < here) continue;
              *one = Tree::of(scenario::unit_text(scenario::Unit::kDuration, at - less));
            }
            return true;
          }};
}

// The steps of a list: three words, then each of its items.
Simplification plainer_targets(bool may_grow) {
  const auto steps_of = [](const Tree* list) { return kSets.size() + list->items.size(); };
  return {"targets",
          [=](const Tree& tree) {
            Tree copy = tree;
            std::size_t steps = 0;
            for (const Tree* list : target_lists(copy)) steps += steps_of(list);
            return steps;
          },
          [=](Tree& tree, std::size_t step) {
            for (Tree* list : target_lists(tree)) {
              if (step >= steps_of(list)) {
                step -= steps_of(list);
                continue;
              }
              if (step < kSets.size()) {
                if (!may_grow) return false;
                *list = Tree::of(kSets[step]);
              } else {
                const auto item = static_cast<std::ptrdiff_t>(step - kSets.size());
                list->items.erase(list->items.begin() + item);
              }
              return true;
            }
            return false;
          }};
}

Simplification round_amounts(bool may_grow) {
  return {"amounts",
          [](const Tree& tree) { return kRoundings * (1 + count_leaves(tree, kAmounts)); },
          [=](Tree& tree, std::size_t step) {
            const std::vector<Tree*> all = leaves_of(tree, kAmounts);
            const std::size_t rounding = step % kRoundings;
            if (step >= kRoundings)
              return round_to(*all[step / kRoundings - 1], rounding, may_grow);
            bool any = false;
            for (Tree* one : all) any = round_to(*one, rounding, may_grow) || any;
            return any;
          }};
}

}  // namespace logarium::explore
