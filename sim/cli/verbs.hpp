#pragma once
// The verbs of the program `logarium`, each with its options as plain data; main.cpp fills them
// from the command line, one file per verb carries it out. All results go to stdout, all else to
// stderr. Exit codes: exit_code.hpp.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/command/exit_code.hpp"
#include "sim/command/run_verb.hpp"
#include "sim/rest/options.hpp"

namespace logarium::trace {
class RunFileReader;
}

namespace logarium::cli {

struct SweepVerb {
  std::string scenario;
  std::string seeds;           // "1..200", or one seed
  std::string shard;           // "2/5": one part of them; empty: all
  std::string time;            // "10m": no seed begins after that; empty: no limit
  bool until_failure = false;  // end at the first one that fails
  std::string results;         // file that keeps the results; empty: none
  bool shrink = false;         // make a seed of each group small (shrunk_groups.hpp)
  std::uint32_t jobs = 0;      // worker processes; 0: one per processor
  std::vector<std::string> settings;
  bool rules_on = false;  // whatever the scenario switches off
  bool coverage = false;
  // scheduled_sweep.hpp
  std::string scheduler;     // "slurm" or "kubernetes"; empty: the sweep runs here
  std::uint32_t shards = 0;  // 0: not given
  std::vector<std::string> sbatch;
  std::string image, volume;
  std::string memory;  // as it was given
  // A scheduler's shard runs a copy of the scenario, and reports the user's path and arguments.
  std::string origin_path, origin_arguments;
  CiOutput ci;
  Format format = Format::kText;
};
[[nodiscard]] ExitCode sweep(const SweepVerb& verb);

// One report of what several sweeps have kept.
struct MergeVerb {
  std::vector<std::string> files;
  std::optional<std::string> id;
  bool coverage = false;
  CiOutput ci;
  Format format = Format::kText;
};
[[nodiscard]] ExitCode merge(const MergeVerb& verb);

struct MarksVerb {
  Format format = Format::kText;
};
[[nodiscard]] ExitCode marks(const MarksVerb& verb);

// Several scenarios, or one with several settings, with the same seeds, in one table.
struct CompareVerb {
  std::vector<std::string> scenarios;
  std::optional<std::uint64_t> seed;  // empty: the first scenario's own
  std::string seeds;                  // "1..20" instead of one; empty: one
  std::uint32_t jobs = 0;             // worker processes; 0: one per processor
  std::vector<std::string> settings;  // of all variants
  std::vector<std::string> vary;  // NAME=VALUE,VALUE: a variant for each, of several for each pair
  bool each_alone = false;        // of several `vary`: one change at a time instead
  Format format = Format::kText;
};
[[nodiscard]] ExitCode compare(const CompareVerb& verb);

// Two runs: where they part, and what came of it.
struct DiffVerb {
  std::string a, b;                   // scenarios or run files; no b: the scenario of a, run now
  std::optional<std::uint64_t> seed;  // of what is run now; empty: the run file's, or a's own
  std::string seeds;                  // "7,8": one for each; empty: the same for both
  std::vector<std::string> settings;  // of both
  std::vector<std::string> settings_a, settings_b;
  bool rules_on_a = false, rules_on_b = false;  // whatever the scenario switches off
  Format format = Format::kText;
};
// kAsExpected: they are equal; kNotAsExpected: they differ.
[[nodiscard]] ExitCode diff(const DiffVerb& verb);

// A live cluster on real sockets, until a signal stops it.
// Of `serve` and `lab`.
struct RestPort {
  std::optional<std::uint16_t> port;  // 0: any free one
  rest::Dialect dialect = rest::Dialect::kConfluent;
};

struct ServeVerb {
  std::int32_t brokers = 3;   // combined nodes in this process
  std::uint16_t port = 9092;  // of the first; 0: any free ports
  std::string data;           // empty: a temporary directory, removed at the end
  std::string metadata;       // kraft, zookeeper; empty: kraft, or as the files say
  std::optional<std::uint16_t> zookeeper_port;  // 0: any free one
  std::optional<std::int32_t> node;             // with one of `configs`: its node.id
  std::vector<std::string> configs;             // server.properties files, one per node
  bool environment = false;                     // take the KAFKA_... variables, over the files
  std::string security;                         // sasl-ssl, sasl, ssl, mtls; empty: plaintext
  std::vector<std::string> scram;      // credentials of a new cluster, as --add-scram takes them
  std::string first_sequence = "any";  // of an idempotent producer: any, zero
  std::vector<std::string> settings;   // NAME=VALUE, over the file and the defaults
  std::string record;                  // directory for what the nodes are told; empty: none
  bool view = false;                   // show it in the viewer
  std::optional<std::uint16_t> metrics_port;  // 0: any free one
  std::string metrics_host = "127.0.0.1";
  RestPort rest;
  Format format = Format::kText;  // of the line that says it is ready
};
[[nodiscard]] ExitCode serve(const ServeVerb& verb);

struct ScenarioVerb {
  enum class What : std::uint8_t { kList, kValidate, kExplain, kSchema, kExport };
  What what = What::kList;
  std::vector<std::string> paths;
  std::optional<std::uint64_t> seed;
  Format format = Format::kText;
};
[[nodiscard]] ExitCode scenario(const ScenarioVerb& verb);

struct RulesVerb {
  Format format = Format::kText;
};
[[nodiscard]] ExitCode rules(const RulesVerb& verb);

struct ConfigsVerb {
  std::string part;  // of the names that are listed; empty: all
  Format format = Format::kText;
};
[[nodiscard]] ExitCode configs(const ConfigsVerb& verb);

struct PropertiesVerb {
  bool prove = false;    // run each property's scenario with its rules off and on
  bool excuses = false;  // list the excuses, not the properties
  std::string folder = "scenarios/properties";  // where the scenarios are
  std::vector<std::string> ids;                 // to prove these only; empty: all
  std::uint32_t jobs = 0;                       // worker processes; 0: one per processor
  Format format = Format::kText;
};
[[nodiscard]] ExitCode properties(const PropertiesVerb& verb);

struct ProtocolVerb {
  std::string api;  // name or key; empty: all
  Format format = Format::kText;
};
[[nodiscard]] ExitCode protocol(const ProtocolVerb& verb);

struct TraceVerb {
  enum class What : std::uint8_t { kInfo, kShow, kExport };
  What what = What::kInfo;
  std::string file;
  std::string out;
  std::string at;      // show: an event or a time; empty: the end
  bool exact = false;  // show: run the scenario again for what the file does not hold
  Format format = Format::kText;
};
[[nodiscard]] ExitCode trace(const TraceVerb& verb);
// The part of it that shows one instant.
[[nodiscard]] ExitCode show(const trace::RunFileReader& run, const TraceVerb& verb);

struct ViewVerb {
  std::vector<std::string> arguments;  // for logarium-viewer: RUN and options
};
// Becomes logarium-viewer; returns only when that cannot be started.
[[nodiscard]] ExitCode view(const ViewVerb& verb);

struct ReplayVerb {
  std::string directory;
  std::vector<std::string> rules_off;  // names of rules that the replay leaves out
  Format format = Format::kText;
};
[[nodiscard]] ExitCode replay(const ReplayVerb& verb);

struct BenchVerb {
  std::vector<std::string> goals;  // "G1", ...; empty: all
  Format format = Format::kText;
};
[[nodiscard]] ExitCode bench(const BenchVerb& verb);

// How soon general sweeps catch a rule that is off.
struct BenchHuntVerb {
  std::vector<std::string> rules;  // empty: each in turn
  std::string folder = "scenarios/chaos";
  double seconds = 60;  // of processor time for each
  std::uint32_t jobs = 0;
  Format format = Format::kText;
};
[[nodiscard]] ExitCode bench_hunt(const BenchHuntVerb& verb);

// A live cluster beside other clusters, by a program of its own that takes this one's place.
struct BenchLiveVerb {
  int rounds = 3;                  // alternating runs of each cluster
  int scale = 100;                 // per cent of the usual amount of records
  std::vector<std::string> peers;  // clusters to compare with; empty: all that are there
  Format format = Format::kText;
};
[[nodiscard]] ExitCode bench_live(const BenchLiveVerb& verb);

struct BenchGroupsVerb {
  int members = 1000;
  int partitions = 10'000;
  int rounds = 1;
  Format format = Format::kText;
};
// Beside Apache Kafka, where that is installed.
[[nodiscard]] ExitCode bench_groups(const BenchGroupsVerb& verb);

}  // namespace logarium::cli
