#pragma once
// Action: what a fault of a scenario does. It is a value that holds one of the types in faults/.
// Each type has a Descriptor, its keys, its validation, and the calls to a Backend that inject and
// end it. When a fault fires is not decided here (driver.hpp).

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/idle.hpp"
#include "sim/scenario/number.hpp"

namespace logarium::scenario {

class Visitor;
struct Field;
struct Injection;
struct Validation;
enum class TextKind : std::uint8_t;

// A config's value: a text as Kafka's properties have it, a number with a distribution, or one of
// several texts. Resolving leaves `text` alone.
struct ConfigValue {
  std::string text;
  std::optional<Number> number;
  std::vector<std::string> pick;
  bool operator==(const ConfigValue&) const = default;
};
using ConfigMap = std::map<std::string, ConfigValue>;

struct Topic {
  std::string name;
  Number partitions = Number::constant(1);
  Number replication_factor = Number::constant(3);
  std::vector<std::vector<std::int64_t>> assignment;  // brokers of each partition; empty: placed
  ConfigMap config;
  bool implied = false;  // an internal topic that the file does not list
  void fields(Visitor& v);
};

// The replication factor of its least replicated partition. REQUIRES: it is not empty.
[[nodiscard]] std::int64_t fewest_replicas(
    const std::vector<std::vector<std::int64_t>>& assignment);

// New members that one group may get in the course of a run.
inline constexpr std::int64_t kJoiningMax = 20;

// What the rest of the program needs to know about a type of fault.
struct Traits {
  enum class Layer : std::uint8_t {
    kProcess,
    kMember,   // simulated members of consumer groups
    kLink,     // between the sides `from` and `to`
    kRequest,  // servers answer differently
    kDisk,
    kClock,
    kDeadline,  // that a server keeps
    kSchedule,  // other faults
    kTls,       // certificates and handshakes
    kAdmin,     // a request of the admin client
  };
  enum class Span : std::uint8_t {
    kInstant,
    kLasting,   // takes `for` and `until`
    kDowntime,  // lasting, and its process is down meanwhile
  };
  // For the budget (budget.hpp).
  enum class Harm : std::uint8_t {
    kNone,
    kUncleanStop,
    kFailingDisk,  // the process is about to stop uncleanly
    kUnsyncedData,
    kAllData,
    kCorruption,
    kNewReplicas,
  };
  // When it counts as fired.
  enum class Fires : std::uint8_t { kWhenInjected, kOnEachHit };

  Layer layer;
  Span span;
  Harm harm;
  Fires fires;

  // Constructors, so that a missing part does not compile.
  constexpr Traits(Layer where, Span how_long, Harm damage, Fires when)
      : layer(where), span(how_long), harm(damage), fires(when) {}

  [[nodiscard]] constexpr bool is_link() const { return layer == Layer::kLink; }
  [[nodiscard]] constexpr bool is_admin() const { return layer == Layer::kAdmin; }
  [[nodiscard]] constexpr bool can_last() const {
    return span == Span::kLasting || span == Span::kDowntime;
  }
  [[nodiscard]] constexpr bool hits_messages() const {
    return can_last() && (is_link() || layer == Layer::kRequest);
  }
  // May take away what a server has stored.
  [[nodiscard]] constexpr bool loses_state() const {
    return harm == Harm::kUnsyncedData || harm == Harm::kAllData || harm == Harm::kCorruption;
  }
  // The process of a real client is out of reach; its connections and its session are not.
  [[nodiscard]] constexpr bool reaches_real_clients() const {
    return is_link() || layer == Layer::kRequest || layer == Layer::kDeadline ||
           layer == Layer::kSchedule;
  }
};

struct Descriptor : Traits {
  std::string_view name;       // the key in a scenario file
  std::string_view short_key;  // the key that a plain value stands for; empty: none
  std::string_view meaning;    // for the schema and the manual

  constexpr Descriptor(std::string_view key, std::string_view shorthand, std::string_view sentence,
                       Traits traits)
      : Traits(traits), name(key), short_key(shorthand), meaning(sentence) {}
};

// The base of all types of faults. They derive from it through faults::Described.
struct FaultType {
  // The nodes that it names (target.hpp). fields() says which of these keys a type has.
  std::vector<std::string> target, from, to;

  virtual ~FaultType() = default;
  [[nodiscard]] virtual const Descriptor& descriptor() const = 0;
  [[nodiscard]] virtual std::unique_ptr<FaultType> clone() const = 0;
  virtual void fields(Visitor& v) = 0;
  // Reports what the keys alone do not show. Targets, topics, partitions and labels are checked
  // from fields().
  virtual void validate(const Validation& /*validation*/) const {}
  // Resolves the targets into the Hit. False when they name nothing.
  [[nodiscard]] virtual bool aim(Injection& in) const;
  // Leaves the nodes that it affected in the Hit. False when nothing took effect.
  virtual bool apply(Injection& in) const = 0;
  // Required of a type that can last.
  virtual void undo(Injection& /*in*/) const {}
  // Why it had no effect although it has fired, and has affected so many operations or messages.
  [[nodiscard]] virtual std::optional<Idle> idle_after(std::uint64_t /*effects*/) const {
    return std::nullopt;
  }

  // `to` or `target`, which mean the same where messages are selected.
  [[nodiscard]] const std::vector<std::string>& receivers() const {
    return to.empty() ? target : to;
  }
};

class Action {
 public:
  // A crash without a target.
  Action();
  explicit Action(const FaultType& fault) : fault_(fault.clone()) {}
  Action(const Action& other) : Action(*other.fault_) {}
  Action(Action&&) = default;
  Action& operator=(const Action& other) { return *this = Action(other); }
  Action& operator=(Action&&) = default;
  ~Action() = default;

  [[nodiscard]] const FaultType* operator->() const { return fault_.get(); }
  [[nodiscard]] FaultType* operator->() { return fault_.get(); }
  [[nodiscard]] const Descriptor& descriptor() const { return fault_->descriptor(); }
  // Null when it is not a T. T may be a base of several types.
  template <class T>
  [[nodiscard]] const T* as() const {
    return dynamic_cast<const T*>(fault_.get());
  }
  template <class T>
  [[nodiscard]] T* as() {
    return dynamic_cast<T*>(fault_.get());
  }

  // Each text that its keys hold. `index` is the place in a list.
  using TextCallback = std::function<void(const Field&, std::optional<std::size_t> index,
                                          const std::string& text, TextKind)>;
  void for_each_text(const TextCallback& callback) const;
  // The existing topic, partition and consumer group that it names; each may be empty.
  struct Subjects {
    std::string topic, partition, group;
  };
  [[nodiscard]] Subjects subjects() const;
  void fields(Visitor& v);

 private:
  std::unique_ptr<FaultType> fault_;
};

// "crash leader(orders-0)": the action as reports say it.
[[nodiscard]] std::string action_text(const Action& action);

}  // namespace logarium::scenario
