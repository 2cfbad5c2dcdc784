#pragma once
// MetricsPage: samples in Prometheus' text format 0.0.4. They may be added in any order; the page
// has those of one metric together, below its help and type.

#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "engine/base/ids.hpp"
#include "engine/base/time.hpp"

namespace logarium::live {

// Both texts are literals. A name that ends in _total or _count is a counter's, any other a
// gauge's, as with the JMX exporter's rules for Kafka.
struct Metric {
  std::string_view name;
  std::string_view help;
};

class MetricsPage {
 public:
  static constexpr std::string_view kContentType = "text/plain; version=0.0.4; charset=utf-8";
  // Names and values. A value may be any bytes; what is no UTF-8 becomes U+FFFD.
  using Labels = std::initializer_list<std::pair<std::string_view, std::string_view>>;

  // The samples that follow are this node's: their first label is node_id.
  void begin_node(NodeId node) { node_ = node; }
  // Of two samples with the same labels the first one stays.
  void add(const Metric& metric, std::int64_t value, Labels labels = {});
  // In milliseconds. REQUIRES: it is not negative.
  void add(const Metric& metric, Duration value, Labels labels);
  [[nodiscard]] std::string text() const;

 private:
  struct Family {
    std::string_view help;
    std::map<std::string, std::string> values;  // by their labels
  };
  void add_text(const Metric& metric, std::string value, Labels labels);

  NodeId node_;
  std::map<std::string_view, Family> families_;
};

}  // namespace logarium::live
