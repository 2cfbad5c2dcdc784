#include "sim/tools/options.hpp"

#include <CLI/CLI.hpp>
#include <limits>

namespace logarium::cli {

void add_cluster(CLI::App& app, ClusterOptions& cluster) {
  app.add_option("--bootstrap-server", cluster.bootstrap, "Brokers: HOST:PORT[,HOST:PORT]")
      ->each([&cluster](const std::string&) { cluster.bootstrap_given = true; })
      ->capture_default_str();
  app.add_option("--command-config", cluster.command_config,
                 "File of client properties, such as those of TLS and SASL");
  app.add_option("--timeout-ms", cluster.timeout_ms, "Maximum time to wait for a response")
      ->check(CLI::Range(1, 86'400'000))
      ->capture_default_str();
}

namespace {

// An unset shell variable must not reset all topics, or to offset 0.
std::string refuse_empty(const std::string& given) {
  return given.empty() ? "must not be empty" : "";
}

// A subcommand of `parent` that carries out `verb` as `what`.
template <class Verb>
CLI::App& add_action(CLI::App& parent, ChosenVerb& chosen, Verb& verb, ExitCode (*run)(const Verb&),
                     const char* name, const char* help, typename Verb::What what) {
  CLI::App& command = *parent.add_subcommand(name, help);
  add_cluster(command, verb.cluster);
  command.callback([&chosen, &verb, run, what] {
    verb.what = what;
    chosen = [&verb, run] { return run(verb); };
  });
  return command;
}

void add_topics(CLI::App& app, ClientVerbs& verbs) {
  CLI::App& topics = *app.add_subcommand("topics", "Create, list, describe and delete topics");
  topics.require_subcommand(1);
  const auto add = [&](const char* name, const char* help, TopicsVerb::What what) -> CLI::App& {
    return add_action(topics, verbs.chosen, verbs.topics, cli::topics, name, help, what);
  };
  CLI::App& create = add("create", "Create a topic", TopicsVerb::What::kCreate);
  create.add_option("NAME", verbs.topics.topic, "Topic")->required();
  create.add_option("--partitions", verbs.topics.partitions, "By default the cluster's default")
      ->check(CLI::Range(1, 1'000'000));
  create
      .add_option("--replication-factor", verbs.topics.replication_factor,
                  "By default the cluster's default")
      ->check(CLI::Range(1, 32'767));
  create
      .add_option("--config", verbs.topics.configs, "NAME=VALUE of a topic config; may be repeated")
      ->allow_extra_args(false);
  create.add_flag("--if-not-exists", verbs.topics.if_not_exists,
                  "Succeed if the topic already exists");
  add("list", "Print the names of all topics", TopicsVerb::What::kList);
  CLI::App& describe = add("describe", "Print leaders, replicas and ISR of a topic's partitions",
                           TopicsVerb::What::kDescribe);
  describe.add_option("NAME", verbs.topics.topic, "Topic; by default all");
  describe.add_flag("--if-exists", verbs.topics.if_exists, "Succeed if the topic does not exist");
  CLI::App& remove = add("delete", "Delete a topic", TopicsVerb::What::kDelete);
  remove.add_option("NAME", verbs.topics.topic, "Topic")->required();
  remove.add_flag("--if-exists", verbs.topics.if_exists, "Succeed if the topic does not exist");
}

// Exactly one of these says where to.
void add_reset_targets(CLI::App& reset, GroupsVerb& verb) {
  using To = GroupsVerb::To;
  CLI::App& to = *reset.add_option_group("Reset to", "exactly one");
  to.require_option(1);
  const auto flag = [&](const char* name, To target, const char* help) {
    to.add_flag_callback(
        name, [&verb, target] { verb.to = target; }, help);
  };
  const auto number = [&](const char* name, To target, const char* help) {
    to.add_option_function<std::int64_t>(
          name,
          [&verb, target](std::int64_t given) {
            verb.to = target;
            verb.number = given;
          },
          help)
        ->check(refuse_empty);
  };
  flag("--to-earliest", To::kEarliest, "The earliest offset");
  flag("--to-latest", To::kLatest, "The latest offset");
  flag("--to-current", To::kCurrent, "The group's current offset");
  number("--to-offset", To::kOffset, "This offset, or the nearest valid one");
  number("--shift-by", To::kShift, "Move forward by this many offsets, or back if negative");
  to.add_option_function<std::string>(
        "--to-datetime",
        [&verb](const std::string& given) {
          verb.to = To::kTime;
          verb.time = given;
        },
        "The first record at or after this time: YYYY-MM-DDTHH:mm:SS, UTC unless it ends with "
        "+HH:mm")
      ->check(refuse_empty);
}

void add_groups(CLI::App& app, ClientVerbs& verbs) {
  CLI::App& groups =
      *app.add_subcommand("groups", "List, describe, reset and delete consumer groups");
  groups.require_subcommand(1);
  const auto add = [&](const char* name, const char* help, GroupsVerb::What what) -> CLI::App& {
    return add_action(groups, verbs.chosen, verbs.groups, cli::groups, name, help, what);
  };
  add("list", "Print the names of all groups", GroupsVerb::What::kList);
  CLI::App& describe =
      add("describe", "Print a group's offsets, lag and consumers", GroupsVerb::What::kDescribe);
  describe.add_option("GROUP", verbs.groups.group, "Group; by default all");
  const auto show = [&](const char* name, GroupsVerb::Show what, const char* help) {
    return describe.add_flag_callback(
        name, [&verbs, what] { verbs.groups.show = what; }, help);
  };
  CLI::Option* members = show("--members", GroupsVerb::Show::kMembers, "Print the members instead");
  show("--state", GroupsVerb::Show::kState, "Print the state and coordinator instead")
      ->excludes(members);
  CLI::App& reset = add("reset-offsets", "Reset the offsets of a group that has no active members",
                        GroupsVerb::What::kResetOffsets);
  reset.add_option("GROUP", verbs.groups.group, "Group")->required();
  reset
      .add_option("--topic", verbs.groups.topic,
                  "TOPIC or TOPIC:PARTITION[,PARTITION]; by default all with committed offsets")
      ->check(refuse_empty);
  reset.add_flag("--execute", verbs.groups.execute, "Apply the reset; by default it is a dry run");
  add_reset_targets(reset, verbs.groups);
  CLI::App& remove = add("delete", "Delete a group and its offsets", GroupsVerb::What::kDelete);
  remove.add_option("GROUP", verbs.groups.group, "Group")->required();
}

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

void add_transactions(CLI::App& app, ClientVerbs& verbs) {
  using What = TransactionsVerb::What;
  TransactionsVerb& verb = verbs.transactions;
  CLI::App& parent = *app.add_subcommand(
      "transactions", "List and describe transactions, find and abort hanging ones");
  parent.require_subcommand(1);
  const auto add = [&](const char* name, const char* help, What what) -> CLI::App& {
    CLI::App& command = add_action(parent, verbs.chosen, verb, transactions, name, help, what);
    add_json(command, verb.format);
    return command;
  };
  add_list_filters(add("list", "Print all transactional ids with their states", What::kList), verb);
  add_text(add("describe", "Print the coordinator's state of a transaction", What::kDescribe),
           "ID,--transactional-id", verb.id, "Transactional id; by default all");
  add_replicas(add("describe-producers", "Print the active producers of partitions",
                   What::kDescribeProducers),
               verb.scope);
  CLI::App& find = add("find-hanging", "Print open transactions that no coordinator will end",
                       What::kFindHanging);
  add_replicas(find, verb.scope);
  find.add_option("--max-transaction-timeout", verb.silent_minutes_min,
                  "Only transactions without a write for this many minutes")
      ->check(CLI::Range(0, 2'147'483'647))
      ->capture_default_str();
  add_abort_targets(add("abort", "Abort a transaction", What::kAbort), verb);
}

void add_produce(CLI::App& app, ClientVerbs& verbs) {
  ProduceVerb& verb = verbs.produce;
  CLI::App& produce = *app.add_subcommand("produce", "Write lines of stdin to a topic as records");
  add_cluster(produce, verb.cluster);
  produce.add_option("TOPIC", verb.topic, "Topic")->required();
  produce
      .add_option("--partition", verb.partition,
                  "Partition to write to; by default chosen by key, or sticky")
      ->check(CLI::Range(0, 2'147'483'647));
  produce
      .add_option("--key-separator", verb.key_separator,
                  "Separator between key and value; by default there are no keys")
      ->check(refuse_empty);
  produce.add_flag("--raw", verb.raw, "Split at line feeds, and send all other bytes unchanged");
  produce.add_option("--acks", verb.acks, "all, 1 or 0")
      ->check(CLI::IsMember({"all", "-1", "1", "0"}))
      ->default_str("all");
  produce.add_option("--compression", verb.compression, "none, gzip, snappy, lz4 or zstd")
      ->check(CLI::IsMember({"none", "gzip", "snappy", "lz4", "zstd"}))
      ->default_str("none");
  produce.add_flag_function(
      "--idempotence,!--no-idempotence",
      [&verb](std::int64_t count) { verb.idempotence = count > 0; },
      "Idempotent producer; by default with --acks all");
  add_text(produce, "--transactional-id", verb.transactional_id,
           "Write all lines in one transaction; a failure or Ctrl-C aborts it");
  produce.add_option("--set", verb.settings, "NAME=VALUE of a producer config; may be repeated")
      ->allow_extra_args(false);
  produce.add_flag_callback(
      "--json", [&verb] { verb.format = Format::kJson; }, "Print a summary as JSON at the end");
  produce.callback(
      [&verbs] { verbs.chosen = [&verbs] { return logarium::cli::produce(verbs.produce); }; });
}

void add_consume(CLI::App& app, ClientVerbs& verbs) {
  ConsumeVerb& verb = verbs.consume;
  CLI::App& consume = *app.add_subcommand("consume", "Print the records of a topic");
  add_cluster(consume, verb.cluster);
  consume.add_option("TOPIC", verb.topic, "Topic");
  consume.add_option(
      "--include", verb.include,
      "With --group, instead of TOPIC: all topics that match this regular expression");
  consume.add_option("--group", verb.group,
                     "Read as a member of this consumer group, from its committed offsets");
  consume.add_option("--partition", verb.partition, "Partition to read; by default all")
      ->check(CLI::Range(0, 2'147'483'647));
  CLI::Option& offset = add_text(
      consume, "--offset", verb.offset,
      "earliest, latest, or with --partition a number; auto.offset.reset changes the default");
  offset.default_str("latest");
  consume.add_flag("--from-beginning", verb.from_beginning, "The same as --offset earliest")
      ->excludes(&offset);
  consume.add_option("--max-messages", verb.max_messages, "Exit after this many records")
      ->check(CLI::PositiveNumber);
  consume.add_flag("--exit-at-end", verb.exit_at_end, "Exit at the current end offsets");
  consume
      .add_option("--idle-timeout-ms", verb.idle_timeout_ms,
                  "Fail if no record arrives for this long; by default --timeout-ms with "
                  "--exit-at-end, else never")
      ->check(CLI::PositiveNumber);
  consume
      .add_option("--isolation-level", verb.isolation_level,
                  "read_committed leaves out open and aborted transactions")
      ->check(CLI::IsMember({"read_uncommitted", "read_committed"}))
      ->default_str("read_uncommitted");
  consume.add_flag("--print-timestamp", verb.print_timestamp,
                   "Print the timestamp before the value");
  consume.add_flag("--print-partition", verb.print_partition,
                   "Print the partition before the value");
  consume.add_flag("--print-offset", verb.print_offset, "Print the offset before the value");
  consume.add_flag("--print-key", verb.print_key, "Print the key before the value");
  consume.add_option("--set", verb.settings, "NAME=VALUE of a consumer config; may be repeated")
      ->allow_extra_args(false);
  consume.add_flag_callback(
      "--json", [&verb] { verb.format = Format::kJson; }, "Print each record as a JSON object");
  consume.callback(
      [&verbs] { verbs.chosen = [&verbs] { return logarium::cli::consume(verbs.consume); }; });
}

}  // namespace

void add_client_commands(CLI::App& app, ClientVerbs& verbs) {
  add_topics(app, verbs);
  add_groups(app, verbs);
  add_transactions(app, verbs);
  add_produce(app, verbs);
  add_consume(app, verbs);
}

}  // namespace logarium::cli
