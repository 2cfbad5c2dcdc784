#pragma once
// Page: one self-contained HTML file with reports and plots. It has no script and loads nothing.
// All text that it is given stays text.

#include <string>
#include <string_view>

#include "sim/outcome/outcome.hpp"

namespace logarium::plots {

inline constexpr std::string_view kPageBegins = "<!DOCTYPE html>";

class Page {
 public:
  explicit Page(std::string_view title);

  // An empty text adds nothing.
  void add_heading(std::string_view text) { add("h2", text); }
  void add_paragraph(std::string_view text) { add("p", text); }
  // Lines and columns stay as they are.
  void add_report(std::string_view text);
  // As encode() wrote them.
  void add_plots(std::string_view text);

  [[nodiscard]] std::string html() const;

 private:
  void add(std::string_view element, std::string_view text);

  std::string title_, body_;
};

// Of one run or lab: its verdict, its plots and its text report.
[[nodiscard]] std::string to_html(const run::Outcome& outcome, std::string_view story);

}  // namespace logarium::plots
