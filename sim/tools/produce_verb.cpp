#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <csignal>
#include <deque>
#include <memory>
#include <utility>

#include "engine/base/json_string.hpp"
#include "engine/base/note_values.hpp"
#include "engine/live/chunk_reader.hpp"
#include "sim/command/output.hpp"
#include "sim/tools/client_verbs.hpp"
#include "sim/tools/input_text.hpp"
#include "sim/tools/produce_transaction.hpp"
#include "sim/tools/tool.hpp"

namespace logarium::cli {
namespace {

using protocol::ErrorCode;

// Bytes of lines that were read and are not acknowledged; beyond it stdin waits.
constexpr std::size_t kOutstandingBytesMax = std::size_t{8} * 1024 * 1024;
// More than any broker takes by default; without a limit a file without line breaks is held whole.
constexpr std::size_t kLineBytesMax = std::size_t{64} * 1024 * 1024;
constexpr std::int64_t kComplaintsMax = 10;

// Fills in what the user has not set, so that it fits what the user has set: delivery.timeout.ms
// must be at least linger.ms + request.timeout.ms. The config's parser reports invalid values.
void add_derived_defaults(Properties& properties, std::int64_t timeout_ms) {
  constexpr std::int64_t kLingerMs = 5, kRequestMsMax = 30'000;
  const auto given_or = [&](const char* name, std::int64_t value) {
    if (const auto at = properties.find(name); at != properties.end())
      std::from_chars(at->second.data(), at->second.data() + at->second.size(), value);
    return std::clamp<std::int64_t>(value, 0, INT32_MAX);
  };
  const std::int64_t limit = given_or("delivery.timeout.ms", INT32_MAX);
  const std::int64_t linger =
      given_or("linger.ms", std::min(limit, timeout_ms) > kLingerMs ? kLingerMs : 0);
  if (properties["acks"] == "0" || properties["acks"] == "1")
    properties.emplace("enable.idempotence", "false");
  std::int64_t room = std::min({timeout_ms - kLingerMs, limit - linger, kRequestMsMax});
  // An idempotent producer keeps time for a retry, in case its leader hangs.
  if (const auto own = properties.find("enable.idempotence");
      own == properties.end() || own->second == "true")
    room = std::min(room, std::max(timeout_ms, kRequestMsMax) / 2);
  const std::int64_t request = given_or("request.timeout.ms", std::max<std::int64_t>(room, 1));
  properties.emplace("linger.ms", std::to_string(linger));
  properties.emplace("request.timeout.ms", std::to_string(request));
  properties.emplace("delivery.timeout.ms", std::to_string(std::max(timeout_ms, linger + request)));
  properties.emplace("max.block.ms", std::to_string(timeout_ms));
}

// Defaults, then --command-config, the verb's options and --set.
Result<ProducerConfig> config_of(const ProduceVerb& verb, const admin::Target& target) {
  const auto settings = admin::parse_settings(verb.settings, "--set");
  if (!settings) return settings.error();
  Properties properties{{"client.id", "logarium-produce"}, {"acks", "all"}};
  for (const auto& [name, value] : target.config.among(config_entries(ProducerConfig{}))) {
    properties[name] = value;
  }
  if (verb.acks) properties["acks"] = *verb.acks;
  if (verb.compression) properties["compression.type"] = *verb.compression;
  if (verb.idempotence) properties["enable.idempotence"] = *verb.idempotence ? "true" : "false";
  if (verb.transactional_id) properties["transactional.id"] = *verb.transactional_id;
  for (const auto& [name, value] : settings.value()) properties[name] = value;
  add_derived_defaults(properties, verb.cluster.timeout_ms);
  if (const auto id = properties.find("transactional.id"); id != properties.end()) {
    if (auto wrong = transactional_id_problem(id->second); !wrong.empty()) return Error{wrong};
  }
  auto config = parse_producer_config(properties);
  if (!config) return config;
  for (const std::string& name : unused_client_configs(settings.value(), ClientRole::kProducer)) {
    complain("--set " + name + " has no effect here");
  }
  for (const std::string& warning : config.value().client.warnings()) complain(warning);
  return config;
}

// "line 7", "lines 7 to 9"
std::string lines_text(const std::vector<std::uint64_t>& lines) {
  const auto [first, last] = std::minmax_element(lines.begin(), lines.end());
  if (*first == *last) return fmt::format("line {}", *first);
  return fmt::format("{} lines from {} to {}", lines.size(), *first, *last);
}

class Producing {
 public:
  Producing(const ProduceVerb& verb, admin::Target target, ProducerConfig config)
      : verb_(verb), target_(std::move(target)), config_(std::move(config)) {}

  ExitCode run() {
    loop_.on_signals({SIGINT, SIGTERM}, [this](int) { on_signal(); });
    if (!topic_is_there()) return ExitCode::kNotAsExpected;
    host_ = admin::connect(
        loop_, log_, target_, config_,
        {.on_answer = [this](CommandId, const CommandResultRef& result) { on_answer(*result); },
         .on_refused = {},
         .on_end = [this] { loop_.stop(); }},
        milliseconds(config_.delivery_timeout_ms) + seconds(1));
    if (transactional() && !begin_transaction(*host_)) return ExitCode::kNotAsExpected;
    reader_ = std::make_unique<live::ChunkReader>(
        loop_, STDIN_FILENO,
        live::ChunkReader::Callbacks{[this](std::vector<std::byte> chunk) {
                                       on_chunk(verb_.raw ? std::move(chunk)
                                                          : input_.decode(std::move(chunk)));
                                     },
                                     [this](const std::string& error) { on_end_of_input(error); }});
    reader_->next();
    host_->run();
    if (transactional()) commit_or_abort();
    return finish();
  }

 private:
  [[nodiscard]] bool transactional() const { return !config_.transactional_id.empty(); }

  void commit_or_abort() {
    using Step = client::Transact::Step;
    const auto whole = [this] {
      return !interrupted_ && !input_failed_ && failed_ == 0 && host_->reach().denied.empty();
    };
    close();
    if (whole()) static_cast<void>(host_->call(std::make_shared<client::Flush>()));
    // Ctrl-C also ends the program that writes to stdin, and the end of input may be seen first.
    // The loop takes one turn to read a signal, and one to hand it out.
    host_->pause(milliseconds(1));
    host_->pause(milliseconds(1));
    aborting_ = !whole();
    outcome_ = end_transaction(*host_, aborting_ ? Step::kAbort : Step::kCommit);
    if (outcome_ == note::TransactionOutcome::kCommitted) return;
    failed_ += std::exchange(delivered_, 0);
    failed_ += std::exchange(outstanding_, 0);
  }

  bool topic_is_there() {
    admin::Client admin(loop_, log_, target_);
    const auto there =
        chosen_partitions(admin, verb_.topic, verb_.partition, admin::Client::AutoCreate::kYes);
    if (!there) complain("produce: " + there.error().message);
    return there.ok();
  }

  // The first signal ends reading, the second all. In a transaction each ends one wait.
  void on_signal() {
    if (std::exchange(interrupted_, true) || !host_ || transactional()) return loop_.stop();
    cut_short_ = reader_ && (reader_->stop() || !kept_.empty());
    if (cut_short_)
      complain(
          fmt::format("produce: interrupted; the input from line {} on is not sent", next_line_));
    close();
  }

  void close() {
    if (std::exchange(closing_, true)) return;
    reader_.reset();
    if (transactional()) return loop_.stop();
    host_->close();
  }

  // ---- lines ------------------------------------------------------------------------------------

  void on_chunk(std::vector<std::byte> chunk) {
    const std::size_t before = kept_.size();
    if (before == 0) {
      kept_ = std::move(chunk);
    } else {
      kept_.insert(kept_.end(), chunk.begin(), chunk.end());
    }
    const std::string_view text = text_of(kept_);
    const std::size_t last = text.substr(before).rfind('\n');
    if (last != std::string_view::npos) {
      const std::size_t whole = before + last + 1;
      std::vector<std::byte> rest(kept_.begin() + static_cast<std::ptrdiff_t>(whole), kept_.end());
      kept_.resize(whole);
      send_lines(Bytes(std::exchange(kept_, std::move(rest))));
    } else if (kept_.size() > kLineBytesMax) {
      complain(
          fmt::format("produce: line {} is longer than {} bytes; the rest of the input is not read",
                      next_line_, kLineBytesMax));
      input_failed_ = true;
      return close();
    }
    want_more();
  }

  void on_end_of_input(const std::string& error) {
    if (!error.empty()) {
      complain("produce: cannot read stdin: " + error);
      input_failed_ = true;
    }
    const std::vector<std::byte> rest = input_.finish();
    kept_.insert(kept_.end(), rest.begin(), rest.end());
    if (!verb_.raw && next_line_ == 1 && has_cr_line_ends(text_of(kept_))) {
      complain("produce: the lines of this input end with carriage returns; --raw keeps them");
      std::replace(kept_.begin(), kept_.end(), std::byte{'\r'}, std::byte{'\n'});
    }
    // The last line may lack its end.
    if (!kept_.empty()) send_lines(Bytes(std::move(kept_)));
    close();
  }

  void want_more() {
    if (closing_ || outstanding_bytes_ > kOutstandingBytesMax) {
      waits_ = !closing_;
      return;
    }
    reader_->next();
  }

  // One or more lines, each with its line break but perhaps the last.
  void send_lines(const Bytes& block) {
    auto call = std::make_shared<client::Produce>();
    call->topic = verb_.topic;
    if (verb_.partition) call->partition = PartitionIndex(*verb_.partition);
    const std::string_view text = text_of(block.view());
    if (!verb_.raw) mention_encoding(text);
    for (std::size_t at = 0; at < text.size();) {
      const std::size_t end = std::min(text.find('\n', at), text.size());
      // Files that were joined have a mark each.
      if (!verb_.raw && text.substr(at).starts_with(kUtf8Mark)) at += kUtf8Mark.size();
      std::size_t length = end - at;
      if (!verb_.raw && length > 0 && text[at + length - 1] == '\r') --length;
      add_record(*call, block, at, length);
      at = end + 1;
    }
    if (!call->records.empty()) host_->give(std::move(call));
  }

  // Each once: whoever reads the records may see other letters than the writer meant.
  void mention_encoding(std::string_view lines) {
    if (next_line_ == 1 && input_.was_utf16()) {
      complain("produce: the input is UTF-16, and is sent as UTF-8; --raw keeps its bytes");
    }
    const auto odd = oddity_mentioned_ ? std::nullopt : first_oddity(lines);
    if (!odd) return;
    oddity_mentioned_ = true;
    complain(fmt::format("produce: line {} {}; its bytes are sent as they are",
                         next_line_ + odd->line, odd->what));
  }

  void add_record(client::Produce& call, const Bytes& block, std::size_t at, std::size_t length) {
    const std::uint64_t line = next_line_++;
    client::ProduceRecord record;
    record.tag = line;
    std::size_t value_at = at;
    if (verb_.key_separator) {
      const std::string_view text = text_of(block.view()).substr(at, length);
      const std::size_t separator = text.find(*verb_.key_separator);
      if (separator == std::string_view::npos) {
        if (text.find_first_not_of(" \t") == std::string_view::npos) return;  // a blank line
        failed({line}, fmt::format("has no key separator '{}'", *verb_.key_separator));
        return;
      }
      record.key = block.slice(at, separator);
      value_at = at + separator + verb_.key_separator->size();
    }
    record.value = block.slice(value_at, at + length - value_at);
    sizes_.push_back(static_cast<std::uint32_t>(length));
    outstanding_bytes_ += length;
    ++outstanding_;
    call.records.push_back(std::move(record));
  }

  // ---- results ----------------------------------------------------------------------------------

  // A call that a signal has interrupted is answered here too.
  void on_answer(const CommandResult& answer) {
    if (const auto* result = dynamic_cast<const client::ProduceResult*>(&answer))
      on_result(*result);
  }

  void on_result(const client::ProduceResult& result) {
    settle(result.tags.size());
    if (result.error == ErrorCode::kNone) {
      delivered_ += static_cast<std::int64_t>(result.tags.size());
    } else {
      const bool unknown = result.certainty == client::ProduceResult::Certainty::kUnknown;
      std::string where;
      if (result.partition.partition.value() >= 0) {
        where = fmt::format(" in {}-{}", verb_.topic, result.partition.partition.value());
      }
      if (transactional() && result.error == ErrorCode::kInvalidProducerEpoch) {
        where += fmt::format(" ({})", kWhyFenced);
      }
      failed(result.tags,
             fmt::format("{}: {}{}", unknown ? "may or may not be in the log" : "not written",
                         name_of(result.error), where));
    }
    if (waits_ && !closing_ && outstanding_bytes_ <= kOutstandingBytesMax / 2) {
      waits_ = false;
      reader_->next();
    }
  }

  // Room for so many lines; which ones they were does not matter here.
  void settle(std::size_t count) {
    outstanding_ -= static_cast<std::int64_t>(count);
    for (; count > 0; --count) {
      outstanding_bytes_ -= sizes_.front();
      sizes_.pop_front();
    }
  }

  void failed(const std::vector<std::uint64_t>& lines, const std::string& why) {
    failed_ += static_cast<std::int64_t>(lines.size());
    if (transactional()) close();
    if (aborting_ || ++complaints_ > kComplaintsMax) return;
    complain(fmt::format("produce: {} {}", lines_text(lines), why));
  }

  ExitCode finish() {
    reader_.reset();
    const bool denied = !host_->reach().denied.empty();
    if (denied) complain("produce: " + admin::interruption(host_->reach(), target_));
    if (complaints_ > kComplaintsMax) {
      complain(fmt::format("produce: and {} more such failures", complaints_ - kComplaintsMax));
    }
    if (outstanding_ > 0) {
      complain(fmt::format("produce: ended before {} records were acknowledged", outstanding_));
    }
    if (failed_ > 0 && !outcome_) {
      complain(
          fmt::format("produce: {} records failed{}", failed_, throttle_remark(host_->reach())));
    }
    const std::string outcome =
        outcome_ ? ",\"transaction\":" + json_quoted(outcome_word(*outcome_)) : "";
    if (verb_.format == Format::kJson &&
        !print(fmt::format("{{\"topic\":{},\"delivered\":{},\"failed\":{}{}}}\n",
                           json_quoted(verb_.topic), delivered_, failed_ + outstanding_,
                           outcome))) {
      complain("produce: cannot write to stdout");
      return ExitCode::kOwnFailure;
    }
    if (outcome_ && outcome_ != note::TransactionOutcome::kCommitted)
      return ExitCode::kNotAsExpected;
    if (failed_ > 0 || outstanding_ > 0 || denied || cut_short_) return ExitCode::kNotAsExpected;
    return input_failed_ ? ExitCode::kOwnFailure : ExitCode::kAsExpected;
  }

  const ProduceVerb& verb_;
  admin::Target target_;
  ProducerConfig config_;
  live::Loop loop_;
  live::LogLines log_;
  std::unique_ptr<live::ClientHost> host_;
  std::unique_ptr<live::ChunkReader> reader_;
  InputText input_;
  bool oddity_mentioned_ = false;
  std::vector<std::byte> kept_;  // of a line whose end has not come
  std::uint64_t next_line_ = 1;
  std::deque<std::uint32_t> sizes_;  // of lines that are outstanding, about in order
  std::size_t outstanding_bytes_ = 0;
  std::int64_t outstanding_ = 0;
  std::int64_t delivered_ = 0;
  std::int64_t failed_ = 0;
  std::int64_t complaints_ = 0;
  bool waits_ = false;  // stdin waits for acknowledgements
  bool closing_ = false;
  bool interrupted_ = false;
  bool cut_short_ = false;  // a signal came while input waited
  bool input_failed_ = false;
  bool aborting_ = false;  // records fail for that reason, which is no news
  std::optional<note::TransactionOutcome> outcome_;
};

}  // namespace

ExitCode produce(const ProduceVerb& verb) {
  std::signal(SIGPIPE, SIG_IGN);
  auto target = parse_target("produce", verb.cluster, config_entries(ProducerConfig{}));
  if (!target) return bad_input("produce", target.error().message);
  auto config = config_of(verb, target.value());
  if (!config) return bad_input("produce", config.error().message);
  return Producing(verb, std::move(target).value(), std::move(config).value()).run();
}

}  // namespace logarium::cli
