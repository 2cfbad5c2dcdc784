#pragma once
// Reading a data directory before any node runs on it: its names, small files, and the batches of a
// segment. The calls wait for the disk, and throw std::filesystem::filesystem_error when it fails.

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "engine/base/ids.hpp"
#include "engine/protocol/batch.hpp"

namespace logarium::live {

// Empty when there is no such directory or file.
[[nodiscard]] std::set<std::string> names_in(const std::filesystem::path& directory);
[[nodiscard]] std::string content_of(const std::filesystem::path& file);
// The .log files of a partition by their base offsets.
[[nodiscard]] std::map<Offset, std::filesystem::path> segments_in(
    const std::filesystem::path& directory);

class SegmentFile {
 public:
  // What stands where next() found no batch.
  enum class Rest : std::uint8_t {
    kNothing,    // the file ends
    kTorn,       // a batch that ends beyond the file, or zeros to its end: what a crash leaves
    kOldFormat,  // a message of Kafka before 0.11
    kDamaged,
  };

  // Reads from `position` on.
  explicit SegmentFile(const std::filesystem::path& path, std::int64_t position = 0);

  // The next batch, if it is whole and its CRC matches.
  [[nodiscard]] std::optional<protocol::Batch> next();
  // REQUIRES: next() gave nothing.
  [[nodiscard]] Rest rest() const { return rest_; }
  // Whether the damage is in a batch with which the file ends.
  [[nodiscard]] bool in_last_batch() const { return in_last_batch_; }
  [[nodiscard]] std::int64_t position() const { return position_; }

 private:
  [[nodiscard]] Bytes read(std::int64_t from, std::int64_t length);
  [[nodiscard]] bool hides_sound_batch(const protocol::BatchHeader& header);
  [[nodiscard]] Rest rest_without_header(const Bytes& head);

  std::filesystem::path path_;
  std::ifstream file_;
  std::int64_t size_;
  std::int64_t position_;
  Rest rest_ = Rest::kNothing;
  bool in_last_batch_ = false;
};

}  // namespace logarium::live
