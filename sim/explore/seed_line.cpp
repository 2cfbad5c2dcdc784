#include "sim/explore/seed_line.hpp"

#include <nlohmann/json.hpp>

namespace logarium::explore {
namespace {

using LineJson = nlohmann::json;

LineJson violated_json(const std::vector<Violated>& violated) {
  LineJson out = LineJson::array();
  for (const Violated& one : violated) out.push_back({one.id, one.event});
  return out;
}

LineJson properties_json(const std::map<std::string, checkers::Tally>& properties) {
  LineJson out = LineJson::object();
  for (const auto& [id, tally] : properties)
    out[id] = {{"checked", tally.checked}, {"excuses", tally.excuses}};
  return out;
}

LineJson coverage_line(const Coverage& coverage) {
  return {{"marks", coverage.marks},
          {"faults", coverage.faults},
          {"injected", coverage.injected},
          {"states", coverage.states}};
}

// Reads values of an object by name and remembers whether each was there with the right type.
class LineReader {
 public:
  explicit LineReader(const LineJson& json) : json_(json) {}

  void take(const char* name, std::string& out) {
    if (const LineJson* value = find(name, LineJson::value_t::string)) value->get_to(out);
  }
  void take(const char* name, bool& out) {
    if (const LineJson* value = find(name, LineJson::value_t::boolean)) value->get_to(out);
  }
  void take(const char* name, std::uint64_t& out) {
    if (const LineJson* value = find(name, LineJson::value_t::number_unsigned)) value->get_to(out);
  }
  void take(const char* name, run::Verdict& out) {
    std::uint64_t number = 0;
    take(name, number);
    ok_ = ok_ && number <= static_cast<std::uint64_t>(run::Verdict::kInconclusive);
    if (ok_) out = static_cast<run::Verdict>(number);
  }
  void take(const char* name, std::vector<Violated>& out) {
    const LineJson* value = find(name, LineJson::value_t::array);
    if (value == nullptr) return;
    for (const LineJson& one : *value) {
      ok_ = ok_ && one.is_array() && one.size() == 2 && one[0].is_string() &&
            one[1].is_number_unsigned();
      if (!ok_) return;
      out.push_back({one[0].get<std::string>(), one[1].get<std::uint64_t>()});
    }
  }
  template <class Number>
  void take(const char* name, std::map<std::string, Number>& out) {
    const LineJson* value = find(name, LineJson::value_t::object);
    if (value == nullptr) return;
    for (const auto& [key, count] : value->items()) {
      ok_ = ok_ && count.is_number_integer();
      if (!ok_) return;
      out[key] = count.template get<Number>();
    }
  }
  // Lines of earlier versions have none.
  void take(const char* name, std::map<std::string, checkers::Tally>& out) {
    const LineJson* value = json_.contains(name) ? find(name, LineJson::value_t::object) : nullptr;
    if (value == nullptr) return;
    for (const auto& [id, tally] : value->items()) {
      LineReader inner(tally);
      inner.take("checked", out[id].checked);
      inner.take("excuses", out[id].excuses);
      ok_ = ok_ && inner.ok();
    }
  }
  void take(const char* name, std::vector<Coverage::Stage>& out) {
    const LineJson* value = find(name, LineJson::value_t::array);
    if (value == nullptr) return;
    for (const LineJson& one : *value) {
      ok_ = ok_ && one.is_number_unsigned() &&
            one.get<std::uint64_t>() <= static_cast<std::uint64_t>(Coverage::Stage::kLast);
      if (!ok_) return;
      out.push_back(one.get<Coverage::Stage>());
    }
  }
  void take(const char* name, std::map<std::string, Coverage::Counts>& out) {
    const LineJson* value = find(name, LineJson::value_t::object);
    if (value == nullptr) return;
    LineReader inner(*value);
    for (const auto& [key, row] : value->items()) inner.take(key.c_str(), out[key]);
    ok_ = inner.ok();
  }
  void take(const char* name, std::optional<Coverage>& out) {
    const LineJson* value = json_.contains(name) ? find(name, LineJson::value_t::object) : nullptr;
    if (value == nullptr) return;
    LineReader inner(*value);
    out.emplace().runs = 1;
    inner.take("marks", out->marks);
    inner.take("faults", out->faults);
    inner.take("injected", out->injected);
    inner.take("states", out->states);
    ok_ = inner.ok();
  }
  [[nodiscard]] bool ok() const { return ok_; }

 private:
  const LineJson* find(const char* name, LineJson::value_t type) {
    const auto at = json_.find(name);
    ok_ = ok_ && at != json_.end() && at->type() == type;
    return ok_ ? &*at : nullptr;
  }

  const LineJson& json_;
  bool ok_ = true;
};

}  // namespace

std::string to_line(const SeedResult& result) {
  LineJson json{{"seed", result.seed},
                {"verdict", static_cast<std::uint64_t>(result.verdict)},
                {"as expected", result.as_expected},
                {"digest", result.digest},
                {"events", result.events},
                {"simulated", static_cast<std::uint64_t>(result.simulated_ns)},
                {"property", result.property},
                {"violated", violated_json(result.violated)},
                {"reason", result.reason},
                {"loss", result.loss_behind},
                {"signature", result.signature},
                {"failure", result.failure},
                {"not read back", result.not_read_back},
                {"expectation failed", result.expectation_failed},
                {"counts", result.counts},
                {"properties", properties_json(result.properties)}};
  if (result.may_miss_loss) json["may miss loss"] = true;
  if (result.coverage) json["coverage"] = coverage_line(*result.coverage);
  return json.dump(-1, ' ', true, LineJson::error_handler_t::replace) + "\n";
}

std::optional<SeedResult> from_line(std::string_view line) {
  const LineJson json = LineJson::parse(line, nullptr, false);
  if (!json.is_object()) return std::nullopt;
  SeedResult result;
  std::uint64_t simulated = 0;
  LineReader reader(json);
  reader.take("seed", result.seed);
  reader.take("verdict", result.verdict);
  reader.take("as expected", result.as_expected);
  reader.take("digest", result.digest);
  reader.take("events", result.events);
  reader.take("simulated", simulated);
  reader.take("property", result.property);
  reader.take("violated", result.violated);
  reader.take("reason", result.reason);
  reader.take("loss", result.loss_behind);
  reader.take("signature", result.signature);
  if (json.contains("failure")) {  // Lines of earlier versions have none.
    reader.take("failure", result.failure);
    reader.take("not read back", result.not_read_back);
  }
  if (json.contains("expectation failed"))
    reader.take("expectation failed", result.expectation_failed);
  if (json.contains("may miss loss")) reader.take("may miss loss", result.may_miss_loss);
  reader.take("counts", result.counts);
  reader.take("properties", result.properties);
  reader.take("coverage", result.coverage);
  if (!reader.ok()) return std::nullopt;
  result.simulated_ns = static_cast<std::int64_t>(simulated);
  return result;
}

}  // namespace logarium::explore
