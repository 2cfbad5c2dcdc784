#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <nlohmann/json.hpp>
#include <utility>

#include "engine/base/printable.hpp"
#include "sim/admin/transactions.hpp"
#include "sim/command/output.hpp"
#include "sim/tools/client_verbs.hpp"
#include "sim/tools/text_table.hpp"
#include "sim/tools/tool.hpp"

namespace logarium::cli {
namespace {

using admin::DescribedTransaction;
using admin::ListedTransaction;
using admin::PartitionProducer;
using Cell = nlohmann::ordered_json;

// What the verb found, for both formats. The column `producer_id` has the heading PRODUCER-ID.
struct Findings {
  std::string name;
  std::vector<std::string> columns;
  std::vector<std::vector<Cell>> rows = {};
};

std::string cell_text(const Cell& cell) {
  if (cell.empty()) return "-";
  if (cell.is_string()) return cell.get<std::string>();
  if (!cell.is_array()) return cell.dump();
  std::string text;
  for (const Cell& item : cell) text += (text.empty() ? "" : ",") + cell_text(item);
  return text;
}

std::string findings_text(const Findings& findings) {
  std::vector<std::string> heads = findings.columns;
  for (std::string& head : heads) {
    for (char& c : head) c = c == '_' ? '-' : static_cast<char>(std::toupper(c));
  }
  TextTable table(std::move(heads));
  for (const auto& row : findings.rows) {
    std::vector<std::string> texts;
    for (const Cell& cell : row) texts.push_back(cell_text(cell));
    table.add(std::move(texts));
  }
  return table.text();
}

std::string findings_json(const Findings& findings) {
  Cell rows = Cell::array();
  for (const auto& row : findings.rows) {
    Cell object = Cell::object();
    for (std::size_t i = 0; i < row.size(); ++i) object[findings.columns[i]] = row[i];
    rows.push_back(std::move(object));
  }
  Cell whole = Cell::object();
  whole[findings.name] = std::move(rows);
  return whole.dump(-1, ' ', false, Cell::error_handler_t::replace) + "\n";
}

// The wire says -1 for "none".
Cell unless_negative(std::int64_t number) { return number < 0 ? Cell() : Cell(number); }

// Never negative, though the cluster's clock may be ahead.
std::int64_t ms_since(std::int64_t time_ms) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  const std::int64_t now_ms = std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
  return now_ms - std::clamp<std::int64_t>(time_ms, 0, now_ms);
}

Findings producer_findings(std::string name, const std::vector<PartitionProducer>& producers) {
  Findings findings{std::move(name),
                    {"topic", "partition", "producer_id", "producer_epoch", "coordinator_epoch",
                     "last_sequence", "last_timestamp", "start_offset"}};
  for (const auto& [partition, told] : producers) {
    findings.rows.push_back(
        {partition.topic, partition.partition.value(), told.producer_id, told.producer_epoch,
         unless_negative(told.coordinator_epoch), unless_negative(told.last_sequence),
         unless_negative(told.last_timestamp), unless_negative(told.current_txn_start_offset)});
  }
  return findings;
}

Cell partitions_cell(const DescribedTransaction& transaction) {
  Cell names = Cell::array();
  for (const TopicPartition& one : transaction.partitions()) names.push_back(to_string(one));
  return names;
}

Findings transaction_findings(const std::vector<DescribedTransaction>& all) {
  Findings findings{"transactions",
                    {"transactional_id", "coordinator", "producer_id", "producer_epoch", "state",
                     "timeout_ms", "start_time_ms", "duration_ms", "partitions"}};
  for (const DescribedTransaction& one : all) {
    const auto& told = one.told;
    const std::int64_t start = told.transaction_start_time_ms;
    findings.rows.push_back(
        {told.transactional_id, one.coordinator.value(), told.producer_id, told.producer_epoch,
         told.transaction_state, told.transaction_timeout_ms, unless_negative(start),
         one.open() && start >= 0 ? Cell(ms_since(start)) : Cell(), partitions_cell(one)});
  }
  return findings;
}

class TransactionsTool {
 public:
  TransactionsTool(const TransactionsVerb& verb, admin::Target target, client::TopicPattern pattern)
      : verb_(verb), pattern_(std::move(pattern)), admin_(loop_, log_, std::move(target)) {}

  ExitCode run() {
    const auto findings = carry_out();
    if (!findings) {
      const char* advice = admin_.unsupported() ? "; this command needs Kafka 3.0 or newer" : "";
      return refusal("transactions", findings.error().message + advice);
    }
    const bool json = verb_.format == Format::kJson;
    if (!print(json ? findings_json(findings.value()) : findings_text(findings.value()))) {
      complain("transactions: cannot write to stdout");
      return ExitCode::kOwnFailure;
    }
    for (const std::string& remark : remarks_) complain("transactions: " + remark);
    return ExitCode::kAsExpected;
  }

 private:
  Result<Findings> carry_out() {
    if (verb_.scope.topic) {
      const auto there = chosen_partitions(admin_, *verb_.scope.topic, verb_.scope.partition);
      if (!there) return there.error();
    }
    switch (verb_.what) {
      case TransactionsVerb::What::kList:
        return list();
      case TransactionsVerb::What::kDescribe:
        return describe();
      case TransactionsVerb::What::kDescribeProducers:
        return describe_producers();
      case TransactionsVerb::What::kFindHanging:
        return find_hanging();
      case TransactionsVerb::What::kAbort:
        break;
    }
    return verb_.id ? abort_everywhere() : abort_in_partition();
  }

  // Pattern and duration are applied here: brokers before Kafka 4.1 and 3.8 have no such filters.
  Result<Findings> list() {
    auto listed = admin::list_transactions(admin_, verb_.states, {});
    if (!listed) return listed.error();
    std::erase_if(listed.value(), [this](const ListedTransaction& one) {
      return verb_.id_pattern && !pattern_.matches(one.told.transactional_id);
    });
    Findings findings{"transactions", {"transactional_id", "coordinator", "producer_id", "state"}};
    const auto add = [&findings](const auto& one) {
      findings.rows.push_back({one.told.transactional_id, one.coordinator.value(),
                               one.told.producer_id, one.told.transaction_state});
    };
    if (!verb_.open_ms_min) {
      for (const ListedTransaction& one : listed.value()) add(one);
      return findings;
    }
    const auto described = admin::describe_transactions(admin_, listed.value());
    if (!described) return described.error();
    for (const DescribedTransaction& one : described.value()) {
      if (one.open() && ms_since(one.told.transaction_start_time_ms) >= *verb_.open_ms_min)
        add(one);
    }
    return findings;
  }

  Result<DescribedTransaction> named() {
    const auto found = admin::describe_transaction(admin_, *verb_.id);
    if (!found) return found.error();
    if (found.value()) return *found.value();
    return Error{
        fmt::format("the transactional id '{}' does not exist; `logarium transactions list` lists "
                    "the existing ones",
                    printable(*verb_.id))};
  }

  Result<Findings> describe() {
    if (verb_.id) {
      const auto one = named();
      if (!one) return one.error();
      return transaction_findings({one.value()});
    }
    const auto listed = admin::list_transactions(admin_, {}, {});
    if (!listed) return listed.error();
    const auto all = admin::describe_transactions(admin_, listed.value());
    if (!all) return all.error();
    return transaction_findings(all.value());
  }

  Result<Findings> describe_producers() {
    const auto all = admin::describe_producers(admin_, verb_.scope);
    if (!all) return all.error();
    return producer_findings("producers", all.value());
  }

  Result<Findings> find_hanging() {
    auto all = admin::find_hanging(admin_, verb_.scope);
    if (!all) return all.error();
    const std::chrono::milliseconds silent = std::chrono::minutes(verb_.silent_minutes_min);
    std::erase_if(all.value(), [silent](const PartitionProducer& one) {
      return ms_since(one.told.last_timestamp) < silent.count();
    });
    if (verb_.format == Format::kText) advise(all.value());
    return producer_findings("hanging", all.value());
  }

  void advise(const std::vector<PartitionProducer>& hanging) {
    if (hanging.empty())
      remarks_.emplace_back(
          "found no hanging transaction; consumers also wait for those that `transactions list "
          "--state Ongoing` shows");
    const std::string& at = verb_.cluster.bootstrap;
    for (const auto& [partition, told] : hanging) {
      remarks_.push_back(fmt::format(
          "to end it: logarium transactions abort --topic {} --partition {} --start-offset {}{}",
          shell_word(printable(partition.topic)), partition.partition.value(),
          told.current_txn_start_offset,
          at == ClusterOptions().bootstrap ? "" : " --bootstrap-server " + shell_word(at)));
    }
  }

  Result<Findings> abort_everywhere() {
    const auto found = named();
    if (!found) return found.error();
    const std::string& state = found.value().told.transaction_state;
    if (state != "Ongoing") {
      return Error{fmt::format("'{}' has no transaction to abort: its state is {}",
                               printable(*verb_.id), printable(state))};
    }
    if (const auto done = admin::fence(admin_, found.value()); !done) return done.error();
    remarks_.emplace_back("its producer is fenced; what it had not committed is aborted");
    Findings findings{"aborted", {"transactional_id", "producer_id", "partitions"}};
    findings.rows.push_back(
        {*verb_.id, found.value().told.producer_id, partitions_cell(found.value())});
    return findings;
  }

  Result<Findings> abort_in_partition() {
    auto open = admin::describe_producers(admin_, verb_.scope);
    if (!open) return open.error();
    std::erase_if(open.value(), [this](const PartitionProducer& one) {
      return one.told.current_txn_start_offset != verb_.start_offset;
    });
    if (open.value().empty()) {
      return Error{
          fmt::format("no open transaction begins at offset {} of {}-{}; `logarium "
                      "transactions describe-producers` shows those that are open",
                      *verb_.start_offset, *verb_.scope.topic, *verb_.scope.partition)};
    }
    if (!verb_.force) {
      if (const auto hangs = check_hanging(open.value().front()); !hangs) return hangs.error();
    }
    if (const auto done = admin::write_abort_marker(admin_, open.value().front()); !done) {
      return done.error();
    }
    remarks_.emplace_back("aborted");
    return producer_findings("aborted", open.value());
  }

  // A marker in one partition would tear a transaction that its producer can still commit.
  Result<> check_hanging(const PartitionProducer& open) {
    const auto owners = admin::find_owners(admin_, {open});
    if (!owners) return Error{owners.error().message + "; --force skips the coordinator check"};
    const std::optional<std::string>& id = owners.value().front();
    if (!id) return Ok{};
    return Error{
        fmt::format("this transaction is not hanging: its coordinator will end it. `abort "
                    "--transactional-id {}` aborts it in all its partitions; --force aborts it in "
                    "this one alone, and the rest may still be committed",
                    shell_word(printable(*id)))};
  }

  const TransactionsVerb& verb_;
  client::TopicPattern pattern_;
  live::Loop loop_;
  live::LogLines log_;
  admin::Client admin_;
  std::vector<std::string> remarks_;  // for stderr, after the findings
};

}  // namespace

ExitCode transactions(const TransactionsVerb& verb) {
  auto target = parse_target("transactions", verb.cluster);
  auto pattern = client::TopicPattern::parse(verb.id_pattern.value_or(".*"));
  std::string wrong = verb.id ? transactional_id_problem(*verb.id) : "";
  const bool placed = verb.scope.topic && verb.scope.partition && verb.start_offset;
  if (verb.what == TransactionsVerb::What::kAbort && !verb.id && !placed) {
    wrong = "abort needs --topic, --partition and --start-offset, or --transactional-id";
  }
  if (!pattern) wrong = "--transactional-id-pattern " + pattern.error().message;
  if (!target) wrong = target.error().message;
  if (!wrong.empty()) return bad_input("transactions", wrong);
  return TransactionsTool(verb, std::move(target).value(), std::move(pattern).value()).run();
}

}  // namespace logarium::cli
