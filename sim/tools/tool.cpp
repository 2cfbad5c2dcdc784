#include "sim/tools/tool.hpp"

#include <fmt/format.h>

#include <utility>

#include "engine/live/sockets.hpp"
#include "sim/command/output.hpp"

namespace logarium::cli {

Result<admin::Target> parse_target(const std::string& command, const admin::ClusterOptions& options,
                                   std::string_view option) {
  auto bootstrap = admin::parse_bootstrap(options.bootstrap, option);
  if (!bootstrap) return bootstrap.error();
  const auto report = [command](const Endpoint& to) {
    complain(fmt::format("{}: cannot connect to {}, trying again", command, live::to_string(to)));
  };
  return admin::Target{command, options, option, std::move(bootstrap).value(), report};
}

ExitCode bad_input(const std::string& command, const std::string& text) {
  complain(command + ": " + text);
  return ExitCode::kBadInput;
}

ExitCode refusal(const std::string& command, const std::string& text) {
  complain(command + ": " + text);
  return ExitCode::kNotAsExpected;
}

ExitCode print_result(std::string_view command, std::string_view text) {
  if (print(text)) return ExitCode::kAsExpected;
  complain(fmt::format("{}: cannot write to stdout", command));
  return ExitCode::kOwnFailure;
}

Result<std::vector<PartitionIndex>> chosen_partitions(admin::Client& admin,
                                                      const std::string& topic,
                                                      std::optional<std::int32_t> partition,
                                                      admin::Client::AutoCreate create) {
  const auto count = admin.partitions_of(topic, create);
  if (!count) return count.error();
  if (partition && *partition >= count.value()) {
    return Error{fmt::format("--partition {}: {} has partitions 0 to {}", *partition, topic,
                             count.value() - 1)};
  }
  std::vector<PartitionIndex> chosen;
  for (std::int32_t i = 0; i < count.value(); ++i) {
    if (!partition || *partition == i) chosen.emplace_back(i);
  }
  return chosen;
}

std::string transactional_id_problem(const std::string& id) {
  constexpr std::size_t kBytesMax = 32'767;  // of a string on the wire
  if (!id.empty() && id.size() <= kBytesMax) return "";
  return fmt::format("a transactional id must have 1 to {} bytes, not {}", kBytesMax, id.size());
}

std::string throttle_remark(const live::Reach& reach) {
  if (reach.throttle_ms <= 0) return {};
  return fmt::format("; a quota throttled this client for up to {} ms", reach.throttle_ms);
}

}  // namespace logarium::cli
