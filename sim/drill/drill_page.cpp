// A drill as a page: the text report, and the plots of each failure.
#include "sim/drill/drill.hpp"
#include "sim/plots/page.hpp"

namespace logarium::drill {

std::string to_html(const Drill& drill, const Findings& findings) {
  const std::string text = to_text(drill, findings);
  const std::size_t first_line = text.find('\n');
  plots::Page page(text.substr(0, first_line));
  page.add_paragraph(drill.steady.story);
  page.add_report(text.substr(text.find("\n\n") + 1));
  for (const auto& [index, measured] : findings.rows) {
    const Failure& failure = drill.failures[index];
    page.add_heading(failure.title + ": " + std::string(to_string(measured.verdict)));
    page.add_paragraph(failure.detail);
    page.add_paragraph(measured.reason);
    page.add_plots(measured.plots);
  }
  return page.html();
}

}  // namespace logarium::drill
