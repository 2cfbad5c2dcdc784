#include "engine/live/metrics_page.hpp"

#include <fmt/format.h>

#include "engine/base/text_encoding.hpp"

namespace logarium::live {
namespace {

void append_label_value(std::string& out, std::string_view value) {
  while (!value.empty()) {
    const std::size_t good = utf8_prefix(value);
    for (const char c : value.substr(0, good)) {
      if (c == '\\' || c == '"' || c == '\n') out += '\\';
      out += c == '\n' ? 'n' : c;
    }
    if (good == value.size()) return;
    out += "\xEF\xBF\xBD";
    value.remove_prefix(good + 1);
  }
}

}  // namespace

void MetricsPage::add(const Metric& metric, std::int64_t value, Labels labels) {
  add_text(metric, std::to_string(value), labels);
}

void MetricsPage::add(const Metric& metric, Duration value, Labels labels) {
  const std::int64_t us = value.ns / 1000;
  add_text(metric, fmt::format("{}.{:03}", us / 1000, us % 1000), labels);
}

void MetricsPage::add_text(const Metric& metric, std::string value, Labels labels) {
  std::string key = fmt::format("node_id=\"{}\"", node_.value());
  for (const auto& [name, text] : labels) {
    key += fmt::format(",{}=\"", name);
    append_label_value(key, text);
    key += '"';
  }
  Family& family = families_[metric.name];
  family.help = metric.help;
  family.values.emplace(std::move(key), std::move(value));
}

std::string MetricsPage::text() const {
  std::string out;
  for (const auto& [name, family] : families_) {
    const bool counter = name.ends_with("_total") || name.ends_with("_count");
    out += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name, family.help,
                       counter ? "counter" : "gauge");
    for (const auto& [labels, value] : family.values) {
      out += fmt::format("{}{{{}}} {}\n", name, labels, value);
    }
  }
  return out;
}

}  // namespace logarium::live
