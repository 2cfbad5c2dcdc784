#include <CLI/CLI.hpp>
#include <memory>

#include "sim/cli/options.hpp"

namespace logarium::cli {
namespace {

CLI::Range from_zero() { return {std::int64_t{0}, std::numeric_limits<std::int64_t>::max()}; }

// Returns --topic.
CLI::Option& add_partitions(CLI::App& app, ReplicaScope& scope, const char* topic_help) {
  CLI::Option& topic = add_text(app, "--topic", scope.topic, topic_help);
  app.add_option("--partition", scope.partition, "One partition of the topic")
      ->check(CLI::Range(0, 2'147'483'647))
      ->needs(&topic);
  return topic;
}

void add_replicas(CLI::App& app, ReplicaScope& scope) {
  add_partitions(app, scope, "By default all topics");
  app.add_option("--broker-id", scope.broker, "Ask this broker's replicas; by default the leaders")
      ->check(CLI::Range(0, 2'147'483'647));
}

void add_list_filters(CLI::App& list, TransactionsVerb& verb) {
  list.add_option("--state", verb.states, "Only ids in this state; may be repeated")
      ->delimiter(',')
      ->transform(CLI::IsMember({"Empty", "Ongoing", "PrepareCommit", "PrepareAbort",
                                 "CompleteCommit", "CompleteAbort", "PrepareEpochFence"},
                                CLI::ignore_case));
  list.add_option("--duration-filter", verb.open_ms_min,
                  "Only transactions that have been open for this many ms")
      ->check(from_zero());
  list.add_option("--transactional-id-pattern", verb.id_pattern,
                  "Only ids that fully match this regular expression");
}

void add_abort_targets(CLI::App& abort, TransactionsVerb& verb) {
  CLI::Option& topic = add_partitions(abort, verb.scope, "Topic of the hanging transaction");
  abort
      .add_option("--start-offset", verb.start_offset,
                  "Its first offset, as find-hanging prints it")
      ->check(from_zero())
      ->needs(&topic);
  abort
      .add_flag("--force", verb.force,
                "Abort it even if it is not hanging; this can break its atomicity")
      ->needs(&topic);
  add_text(abort, "ID,--transactional-id", verb.id,
           "Instead: fence this id's producer, and abort its transaction in all partitions")
      .excludes(&topic);
}

}  // namespace

void add_transactions(CLI::App& app, ChosenVerb& chosen) {
  using What = TransactionsVerb::What;
  const auto verb = std::make_shared<TransactionsVerb>();
  CLI::App& parent = *app.add_subcommand(
      "transactions", "List and describe transactions, find and abort hanging ones");
  parent.require_subcommand(1);
  const auto add = [&](const char* name, const char* help, What what) -> CLI::App& {
    CLI::App& command = *parent.add_subcommand(name, help);
    add_cluster(command, verb->cluster);
    add_json(command, verb->format);
    command.callback([&chosen, verb, what] {
      verb->what = what;
      chosen = [verb] { return transactions(*verb); };
    });
    return command;
  };
  add_list_filters(add("list", "Print all transactional ids with their states", What::kList),
                   *verb);
  add_text(add("describe", "Print the coordinator's state of a transaction", What::kDescribe),
           "ID,--transactional-id", verb->id, "Transactional id; by default all");
  add_replicas(add("describe-producers", "Print the active producers of partitions",
                   What::kDescribeProducers),
               verb->scope);
  CLI::App& find = add("find-hanging", "Print open transactions that no coordinator will end",
                       What::kFindHanging);
  add_replicas(find, verb->scope);
  find.add_option("--max-transaction-timeout", verb->silent_minutes_min,
                  "Only transactions without a write for this many minutes")
      ->check(CLI::Range(0, 2'147'483'647))
      ->capture_default_str();
  add_abort_targets(add("abort", "Abort a transaction", What::kAbort), *verb);
}

}  // namespace logarium::cli
