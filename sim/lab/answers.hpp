#pragma once
// Answers: what the control port tells, as JSON. Scripts depend on the names.

#include <string>
#include <vector>

#include "sim/lab/lab.hpp"
#include "sim/outcome/outcome.hpp"

namespace logarium::lab {

[[nodiscard]] std::string fault_json(const Lab& lab, const std::string& id);
// A list.
[[nodiscard]] std::string faults_json(const Lab& lab, const std::vector<std::string>& ids);
// Of faults that were posted together: the first one, and all of them as "faults".
[[nodiscard]] std::string posted_json(const Lab& lab, const std::vector<std::string>& ids);
// The object of `run --json`, with "faults" and with "report", its text for people.
[[nodiscard]] std::string verdict_json(const Lab& lab, const run::Outcome& outcome);
[[nodiscard]] std::string state_json(const Lab& lab);
// A line for each committed record of the topic, then one for each that was sent and is not stored.
[[nodiscard]] std::string records_json(const Lab& lab, const std::string& topic);
// One line, as that of `serve --json`.
// `rest`: the URL of its REST proxy; empty: it has none.
[[nodiscard]] std::string ready_json(const Lab& lab, const std::string& control,
                                     const std::string& rest, std::int64_t pid);
// "127.0.0.1:40001,127.0.0.1:40002"
[[nodiscard]] std::string bootstrap_of(const Lab& lab);

}  // namespace logarium::lab
