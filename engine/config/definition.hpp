#pragma once
// Parsing, listing and describing any config struct. Its `fields(visitor)` shows each member with
// its row (row.hpp) to a visitor, in the order of the rows.

#include <concepts>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"

namespace logarium {

class StateVisitor;

// Name to text, as in a properties file.
using Properties = std::map<std::string, std::string>;

// The nearest of the candidates to a misspelt name; empty when none is near (at most a third of
// the name's letters differ).
[[nodiscard]] std::string nearest_name(std::string_view name,
                                       const std::vector<std::string>& candidates);
// How many letters must be put in, left out, replaced or swapped with their neighbour to make one
// name of the other.
[[nodiscard]] std::size_t letters_apart(std::string_view a, std::string_view b);

// "config NAME is "VALUE"; allowed is ALLOWED"
[[nodiscard]] Error wrong_value(std::string_view name, std::string_view value,
                                std::string_view allowed);

// What a text must be beyond its words. The parse function of its struct checks that.
enum class TextForm : std::uint8_t { kPlain, kAnyCase, kRatio, kReplicaList };

// Under which name a row is read.
enum class NameKind : std::uint8_t { kOwn, kServer };

struct KafkaConfig;

// The member that a row sets. Exactly one of the pointers is not null.
struct ConfigMember {
  std::int64_t* number = nullptr;
  bool* flag = nullptr;
  std::string* text = nullptr;
};

class FieldVisitor {
 public:
  virtual ~FieldVisitor() = default;
  virtual void visit(const KafkaConfig& row, ConfigMember member) = 0;
};

template <class C>
concept Config = std::copyable<C> && requires(C& c, FieldVisitor& v) {
  c.fields(v);
};

// A row with its value, as text.
struct ConfigEntry {
  std::string name;
  std::string server_name;  // the server config that sets a topic config's default, or `name`
  std::string value;
  std::string default_value;
  std::string type;     // "long", "boolean", "string": Kafka's words
  std::string allowed;  // "1 or more", "latest, earliest or none"; empty: anything
  std::string meaning;
  TextForm form = TextForm::kPlain;
  [[nodiscard]] bool is_default() const { return value == default_value; }
};

// Reads members from properties. One reader may visit several configs; finish() then says what
// was wrong first: a value out of range with what is allowed, or a name that no row has with the
// nearest valid one.
class PropertyReader final : public FieldVisitor {
 public:
  PropertyReader(const Properties& properties, NameKind kind)
      : properties_(properties), kind_(kind) {}
  void visit(const KafkaConfig& row, ConfigMember member) override;
  // A name that no row has and that is no mistake.
  void know(std::string_view name) { names_.emplace_back(name); }
  [[nodiscard]] Result<> finish() const;
  // Like finish(), but names that no row has are passed over.
  [[nodiscard]] Result<> finish_known() const;

 private:
  const Properties& properties_;
  NameKind kind_;
  std::vector<std::string> names_;
  std::optional<Error> error_;
};

// Lists rows with their present values.
struct EntryLister final : FieldVisitor {
  void visit(const KafkaConfig& row, ConfigMember member) override;
  std::vector<ConfigEntry> entries;
};

// Shows each row to a StateVisitor under its Kafka name.
class StateLister final : public FieldVisitor {
 public:
  explicit StateLister(StateVisitor& out) : out_(out) {}
  void visit(const KafkaConfig& row, ConfigMember member) override;

 private:
  StateVisitor& out_;
};

// `start` with the given properties set. Error: see PropertyReader.
template <Config C>
[[nodiscard]] Result<C> parse_config(const Properties& properties, C start = {}) {
  PropertyReader reader(properties, NameKind::kOwn);
  start.fields(reader);
  const Result<> end = reader.finish();
  if (!end) return end.error();
  return start;
}

// Every row in table order.
template <Config C>
[[nodiscard]] std::vector<ConfigEntry> config_entries(C config) {
  EntryLister values;
  config.fields(values);
  return std::move(values.entries);
}

// The rows that differ from their defaults, as properties: parse_config of them gives `config`.
template <Config C>
[[nodiscard]] Properties config_overrides(const C& config) {
  Properties out;
  for (const ConfigEntry& entry : config_entries(config)) {
    if (!entry.is_default()) out.emplace(entry.name, entry.value);
  }
  return out;
}

template <Config C>
void describe_config(C config, StateVisitor& v) {
  StateLister lister(v);
  config.fields(lister);
}

}  // namespace logarium
