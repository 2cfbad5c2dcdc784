#include "engine/live/kafka_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "engine/base/printable.hpp"
#include "engine/live/kafka_metadata.hpp"
#include "engine/live/kafka_passed_over.hpp"
#include "engine/live/kafka_segments.hpp"
#include "engine/live/properties_file.hpp"
#include "engine/live/segment_file.hpp"
#include "engine/live/sockets.hpp"
#include "engine/live/system.hpp"
#include "engine/log/checkpoint.hpp"
#include "engine/log/paths.hpp"
#include "engine/metadata/features.hpp"
#include "engine/replica/replica_set.hpp"

namespace logarium::live {
namespace {

namespace fs = std::filesystem;
using replica::kReplicasMax;

constexpr std::string_view kMeta = "meta.properties";
constexpr std::string_view kMetadataLog = "__cluster_metadata-0";

// Java begins every file of properties with a comment, and we never do. The other signs are for a
// file that was edited or lost.
bool may_be_kafkas(const fs::path& directory, std::string_view meta) {
  return meta.starts_with('#') || meta.find("broker.id") != std::string_view::npos ||
         fs::exists(directory / "bootstrap.checkpoint") ||
         fs::exists(directory / kMetadataLog / "00000000000000000000-0000000000.checkpoint") ||
         content_of(directory / kMetadataLog / "quorum-state").find("currentVoters") !=
             std::string::npos;
}

// Kafka's file has a comment, and its keys in another order.
bool is_our_zookeeper_meta(std::string_view meta) {
  return meta.starts_with("version=0\ncluster.id=") &&
         meta.find("\ndirectory.id=") != std::string_view::npos;
}

// Java locks with fcntl, which our own flock does not see.
bool locked_by_kafka(const fs::path& directory) {
  const OwnedFd fd(::open((directory / ".lock").c_str(), O_RDONLY | O_CLOEXEC));
  struct flock lock {};
  lock.l_type = F_WRLCK;
  return fd.get() >= 0 && ::fcntl(fd.get(), F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

// Without the metadata log.
std::vector<std::string> partitions_in(const fs::path& directory) {
  std::vector<std::string> partitions;
  for (const std::string& name : names_in(directory)) {
    if (name == kMetadataLog || !log::parse_partition_directory(name)) continue;
    if (fs::is_directory(directory / name)) partitions.push_back(name);
  }
  return partitions;
}

bool has_records(const fs::path& log) {
  return std::ranges::any_of(segments_in(log),
                             [](const auto& one) { return fs::file_size(one.second) > 0; });
}

// meta.properties with a directory.id, which Kafka before 3.7 does not write; "" when it has one.
Result<std::string> completed_meta(const std::string& text, NodeId node) {
  if (text.empty()) return Error{"meta.properties is missing"};
  Properties values;
  for (const PropertyLine& line : parse_properties(text)) values[line.name] = line.value;
  if (values["version"] == "0") {
    return Error{
        "it belongs to a broker in ZooKeeper mode (meta.properties has version 0); migrate the "
        "cluster to KRaft with Kafka first"};
  }
  std::string completed;
  if (!values.contains("directory.id")) {
    completed = fmt::format("{}{}directory.id={}\n", text, text.ends_with('\n') ? "" : "\n",
                            to_string(Uuid{draw_seed(), draw_seed()}));
  }
  const auto meta = log::decode_meta(completed.empty() ? text : completed);
  if (!meta) return Error{"meta.properties: " + meta.error().message};
  if (meta.value().node == node) return completed;
  return Error{fmt::format("meta.properties: the directory belongs to node {}, this is node {}",
                           meta.value().node.value(), node.value())};
}

// A node without its metadata would begin a new cluster, in which all partitions are strays.
Result<> check_metadata_is_here(const NodePlan& node) {
  if (!segments_in(fs::path(node.directory) / kMetadataLog).empty()) return Ok{};
  const auto elsewhere = node.other_configs.find("metadata.log.dir");
  const bool is_elsewhere = elsewhere != node.other_configs.end() &&
                            !segments_in(fs::path(elsewhere->second) / kMetadataLog).empty();
  if (!is_elsewhere && partitions_in(node.directory).empty()) return Ok{};
  return Error{fmt::format(
      "it has no metadata log. If it is one of several log.dirs, that is not supported; if Kafka "
      "kept the log in metadata.log.dir, copy {} from there into it",
      kMetadataLog)};
}

std::string ids_text(const std::set<NodeId>& nodes) {
  std::string text;
  for (const NodeId node : nodes)
    text += fmt::format("{}{}", text.empty() ? "" : ", ", node.value());
  return text;
}

Result<> check_cluster(const KafkaMetadata& found, NodeId node, const std::set<NodeId>& voters) {
  if (found.unreadable) return *found.unreadable;
  const metadata::Image& image = *found.image;
  if (found.migrates_from_zookeeper) {
    return Error{"its migration from ZooKeeper is not finished; finish it with Kafka first"};
  }
  if (!image.brokers().empty() &&
      !image.features().contains(std::string(metadata::kMetadataVersion))) {
    return Error{"its metadata.version is too old (before Kafka 3.3); upgrade it with Kafka first"};
  }
  if (!found.voters->empty() && *found.voters != voters) {
    return Error{fmt::format(
        "its voters are {}, but the configured voters are {}; the voter set cannot change",
        ids_text(*found.voters), ids_text(voters))};
  }
  const metadata::Broker* broker = image.broker(node);
  if (broker != nullptr && broker->directories.size() > 1) {
    return Error{
        fmt::format("it is one of {} log.dirs of broker {}; one log directory per node is "
                    "supported",
                    broker->directories.size(), node.value())};
  }
  for (const auto& topic : image.topics()) {
    for (const metadata::PartitionPtr& partition : topic.value->partitions) {
      if (partition->replicas.size() <= kReplicasMax) continue;
      return Error{
          fmt::format("topic {} has more than {} replicas", topic.value->name, kReplicasMax)};
    }
  }
  return Ok{};
}

// Recovery would drop both kinds of records.
Result<> check_partition(const fs::path& directory, const std::string& name) {
  const bool named =
      log::decode_partition_metadata(content_of(directory / name / log::kPartitionMetadata)).ok();
  for (const auto& [base, path] : segments_in(directory / name)) {
    SegmentFile file(path);
    const bool has_batch = file.next().has_value();
    if (has_batch && !named) {
      return Error{name + " has records, but no partition.metadata with the id of its topic"};
    }
    if (!has_batch && file.rest() == SegmentFile::Rest::kOldFormat) {
      return Error{
          fmt::format("{}/{} has messages of format 0 or 1 (Kafka before 0.11), or is damaged",
                      name, path.filename().string())};
    }
  }
  return Ok{};
}

// Whether the folder is that of a replica which the image has on this node.
bool is_placed(const metadata::Image& image, NodeId node, const fs::path& directory,
               const std::string& name) {
  const auto named = log::parse_partition_directory(name);
  const metadata::Topic* topic = image.topic(named->topic);
  const metadata::Partition* partition = topic ? topic->partition(named->partition) : nullptr;
  if (partition == nullptr || !metadata::contains(partition->replicas, node)) return false;
  const auto id =
      log::decode_partition_metadata(content_of(directory / name / log::kPartitionMetadata));
  return !id || id.value() == topic->id;
}

// In ZooKeeper mode nothing is taken over. A broker deletes replicas without a topic id, and those
// that its controller does not list, and nothing on the disk says which those will be.
Result<> check_for_zookeeper_mode(const fs::path& directory) {
  const std::string meta = content_of(directory / kMeta);
  if (locked_by_kafka(directory)) return Error{"Apache Kafka is using it"};
  if (fs::exists(directory / kMetadataLog) || meta.find("version=1") != std::string::npos) {
    return Error{"it belongs to a node in KRaft mode, and this broker is in ZooKeeper mode"};
  }
  if (is_our_zookeeper_meta(meta)) return Ok{};
  if (fs::exists(directory / kMeta)) {
    return Error{
        "Apache Kafka wrote it in ZooKeeper mode, and only KRaft directories can be taken over; "
        "choose an empty directory"};
  }
  if (partitions_in(directory).empty()) return Ok{};
  return Error{"it has partitions, but no meta.properties"};
}

// A broker deletes folders named like a deleted replica, or like a replica but without a topic id.
// A takeover sets the latter aside.
Result<> check_no_foreign_folder(const fs::path& directory, bool taken_over) {
  for (const std::string& name : names_in(directory)) {
    const bool named =
        name.ends_with(log::kEraseSuffix) || (!taken_over && log::parse_partition_directory(name));
    if (!named || name == kMetadataLog || !fs::is_directory(directory / name) ||
        !content_of(directory / name / log::kPartitionMetadata).empty())
      continue;
    for (const std::string& file : names_in(directory / name)) {
      if (log::parse_offset_name(file) || file.starts_with(log::kPartitionMetadata) ||
          file.starts_with(log::kEpochCheckpoint))
        continue;
      return Error{
          fmt::format("the broker would delete the folder {} as a leftover replica, but {} in it "
                      "is no file of a log; move the folder, or choose an empty directory",
                      printable(name), printable(file))};
    }
  }
  return Ok{};
}

// A broker deletes a replica whose topic id it cannot read, and that may be the only copy.
Result<> check_topic_ids(const fs::path& directory) {
  for (const std::string& name : partitions_in(directory)) {
    if (log::decode_partition_metadata(content_of(directory / name / log::kPartitionMetadata)) ||
        !has_records(directory / name))
      continue;
    return Error{fmt::format(
        "{} has records, but no readable partition.metadata, so the broker would delete it; copy "
        "that file from another replica or partition of the topic. Without the folder the broker "
        "may lead with an empty log, and the other replicas then drop their records",
        printable(name))};
  }
  return Ok{};
}

// The offset up to which the newest snapshot replaces the metadata log; empty without one.
std::optional<Offset> snapshot_end(const fs::path& log) {
  std::optional<Offset> end;
  for (const std::string& name : names_in(log)) {
    const auto parsed = log::parse_offset_name(name);
    if (parsed && name.ends_with(".checkpoint")) end = parsed->base;
  }
  return end;
}

// Recovery would truncate the metadata log there, and drop the topics that were created later. A
// crash may leave a bad last batch, and after a clean stop what a snapshot replaces is not read.
std::string damage_in(const fs::path& directory) {
  const bool clean = fs::exists(directory / ".kafka_cleanshutdown");
  const std::optional<Offset> snapshot = snapshot_end(directory / kMetadataLog);
  const std::map<Offset, fs::path> segments = segments_in(directory / kMetadataLog);
  for (const auto& [base, path] : segments) {
    SegmentFile file(path);
    Offset end = base;
    while (const auto batch = file.next()) end = batch->next_offset();
    if (file.rest() == SegmentFile::Rest::kNothing || file.rest() == SegmentFile::Rest::kTorn)
      continue;
    const bool torn = file.in_last_batch() && base == segments.rbegin()->first;
    if (clean ? end >= snapshot : !torn)
      return fmt::format("{} is damaged at byte {}", path.string(), file.position());
  }
  return {};
}

Error cannot_open(const std::string& directory, std::string_view cause) {
  return {fmt::format("cannot open {}, a directory of Apache Kafka: {}", directory, cause)};
}

}  // namespace

Result<KafkaDirectory> KafkaDirectory::inspect(const NodePlan& node,
                                               const std::set<NodeId>& voters) {
  KafkaDirectory directory(node.directory);
  // What is wrong with a directory that cannot even be entered is told when it is locked.
  if (::access(node.directory.c_str(), X_OK) != 0) return directory;
  const auto refused = [&node](std::string_view cause) {
    return Error{fmt::format("cannot open {}: {}", node.directory, cause)};
  };
  try {
    if (node.roles.zookeeper) {
      const Result<> fits = check_for_zookeeper_mode(node.directory);
      if (!fits) return refused(fits.error().message);
    } else if (is_our_zookeeper_meta(content_of(fs::path(node.directory) / kMeta))) {
      return refused("it belongs to a broker in ZooKeeper mode, and this node is in KRaft mode");
    } else if (const Result<> read = directory.read(node, voters); !read) {
      return cannot_open(node.directory, read.error().message);
    }
    directory.has_partitions_ = node.roles.broker && !partitions_in(node.directory).empty();
    const fs::path metadata = fs::path(node.directory) / kMetadataLog;
    directory.has_metadata_ =
        has_records(metadata) || (!segments_in(metadata).empty() && snapshot_end(metadata));
    if (node.roles.controller && !directory.is_kafkas())
      directory.damage_ = damage_in(node.directory);
    if (!node.roles.broker) return directory;
    if (const Result<> safe = check_no_foreign_folder(node.directory, directory.is_kafkas()); !safe)
      return refused(safe.error().message);
    if (const Result<> named = check_topic_ids(node.directory); !named)
      return refused(named.error().message);
  } catch (const fs::filesystem_error& error) {
    return refused(error.what());
  }
  return directory;
}

Result<> KafkaDirectory::read(const NodePlan& node, const std::set<NodeId>& voters) {
  const fs::path directory = path_;
  if (locked_by_kafka(directory)) {
    return Error{"Kafka is still using it; stop Kafka and copy the directory"};
  }
  const std::string meta = content_of(directory / kMeta);
  if (fs::exists(directory / kTakenOver)) {
    if (meta.starts_with('#')) {
      return Error{
          "it was taken over before, and now has Kafka's meta.properties again, so its files are a "
          "mix of both; remove it, and take a new copy"};
    }
    const std::string text = content_of(directory / kTakenOver);
    for (std::string_view rest = text; !rest.empty();) {
      warnings_.emplace_back(log::take_until(rest, '\n'));
    }
    return Ok{};
  }
  if (!may_be_kafkas(directory, meta)) return Ok{};
  const Result<std::string> completed = completed_meta(meta, node.id);
  if (!completed) return completed.error();
  new_meta_ = completed.value();
  if (Result<> here = check_metadata_is_here(node); !here) return here;
  const KafkaMetadata found = read_kafka_metadata(directory / kMetadataLog);
  // Kafka has only formatted it, and the rest is ours. It would have named the voters before the
  // first broker.
  if (!found.voters && (!found.unreadable || !found.image->brokers().empty())) {
    if (!found.image->features().empty()) return Ok{};
    Result<FormattedCredentials> credentials = read_formatted_credentials(directory);
    if (!credentials) return credentials.error();
    credentials_ = std::move(credentials).value();
    return Ok{};
  }
  if (Result<> fits = check_cluster(found, node.id, voters); !fits) return fits;
  for (const std::string& name : partitions_in(directory)) {
    if (Result<> fits = check_partition(directory, name); !fits) return fits;
  }
  if (new_meta_.empty()) new_meta_ = meta;
  image_ = found.image;
  node_ = node.id;
  topic_defaults_ = node.config.topic_defaults;
  warnings_ = passed_over(directory, found);
  return Ok{};
}

void KafkaDirectory::change_partitions() {
  const fs::path directory = path_;
  finish_kafka_compaction(directory / kMetadataLog);
  for (const std::string& name : partitions_in(directory)) {
    if (!is_placed(*image_, node_, directory, name)) {
      // It would be a stray. In a copy it may be somebody's own folder, or a sign of a
      // mistake.
      fs::rename(directory / name, directory / (name + ".kept"));
      warnings_.push_back(fmt::format(
          "its metadata has no replica {0} on this node; the folder is kept as {0}.kept",
          printable(name)));
      continue;
    }
    finish_kafka_compaction(directory / name);
    const auto gaps = close_gaps(directory / name);
    const std::string topic = log::parse_partition_directory(name)->topic;
    const std::string policy = image_->topic_config(topic_defaults_, topic).cleanup_policy;
    if (gaps.empty() || policy.find("compact") != std::string::npos) continue;
    warnings_.push_back(fmt::format(
        "{} has no records from offset {} to {}; unless it was once compacted, they were lost "
        "before it was taken over",
        name, gaps.front().first.value(), gaps.front().second.value() - 1));
  }
}

Result<std::vector<std::string>> KafkaDirectory::take_over() && {
  try {
    if (image_) change_partitions();
    // Kafka's file begins with a comment; one that does so later was copied over ours.
    while (image_ && new_meta_.starts_with('#')) {
      new_meta_.erase(0, std::min(new_meta_.find('\n'), new_meta_.size() - 1) + 1);
    }
    if (!new_meta_.empty()) replace_durably(fs::path(path_) / kMeta, new_meta_);
    if (image_) {
      std::string text;
      for (const std::string& warning : warnings_) text += warning + "\n";
      replace_durably(fs::path(path_) / kTakenOver, text);
      warnings_.insert(warnings_.begin(),
                       "it is taken over now; Kafka may not be able to open it again");
    }
  } catch (const fs::filesystem_error& error) {
    return cannot_open(path_, error.what());
  }
  for (std::string& warning : warnings_) {
    warning = fmt::format("{} was written by Apache Kafka: {}", path_, warning);
  }
  return std::move(warnings_);
}

}  // namespace logarium::live
