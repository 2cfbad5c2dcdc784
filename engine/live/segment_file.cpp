#include "engine/live/segment_file.hpp"

#include <algorithm>
#include <system_error>
#include <vector>

#include "engine/log/paths.hpp"

namespace logarium::live {
namespace {

namespace fs = std::filesystem;

constexpr auto kHeaderBytes = static_cast<std::int64_t>(protocol::kBatchHeaderBytes);
constexpr std::size_t kMagicAt = 16;  // in every format
constexpr std::int64_t kChunkBytes = 1024 * 1024;
constexpr int kCandidatesMax = 1000;  // places where records hold the bytes of the next offset

[[noreturn]] void cannot_read(const fs::path& path) {
  throw fs::filesystem_error("cannot read", path, std::error_code(errno, std::generic_category()));
}

}  // namespace

std::set<std::string> names_in(const fs::path& directory) {
  std::set<std::string> names;
  if (!fs::is_directory(directory)) return names;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory)) {
    names.insert(entry.path().filename().string());
  }
  return names;
}

std::string content_of(const fs::path& file) {
  if (!fs::is_regular_file(file)) return {};
  std::string content(fs::file_size(file), '\0');
  std::ifstream stream(file, std::ios::binary);
  if (!stream.read(content.data(), static_cast<std::streamsize>(content.size()))) cannot_read(file);
  return content;
}

std::map<Offset, fs::path> segments_in(const fs::path& directory) {
  std::map<Offset, fs::path> segments;
  for (const std::string& name : names_in(directory)) {
    const auto parsed = log::parse_offset_name(name);
    if (parsed && parsed->suffix == log::kLogSuffix) segments[parsed->base] = directory / name;
  }
  return segments;
}

SegmentFile::SegmentFile(const fs::path& path, std::int64_t position)
    : path_(path),
      file_(path, std::ios::binary),
      size_(static_cast<std::int64_t>(fs::file_size(path))),
      position_(std::clamp<std::int64_t>(position, 0, size_)) {}

Bytes SegmentFile::read(std::int64_t from, std::int64_t length) {
  std::vector<std::byte> bytes(static_cast<std::size_t>(std::min(length, size_ - from)));
  if (file_.tellg() != from) file_.seekg(from);
  file_.read(reinterpret_cast<char*>(bytes.data()), static_cast<std::streamsize>(bytes.size()));
  if (!file_) cannot_read(path_);
  return Bytes(std::move(bytes));
}

std::optional<protocol::Batch> SegmentFile::next() {
  if (position_ == size_) return std::nullopt;
  const Bytes head = read(position_, kHeaderBytes);
  const auto parsed = protocol::parse_batch_header(head.view());
  if (!parsed) {
    rest_ = rest_without_header(head);
    return std::nullopt;
  }
  const auto size = static_cast<std::int64_t>(parsed.value().batch_bytes);
  if (size > size_ - position_) {
    rest_ = hides_sound_batch(parsed.value().header) ? Rest::kDamaged : Rest::kTorn;
    return std::nullopt;
  }
  protocol::Batch batch(parsed.value().header, read(position_ + kHeaderBytes, size - kHeaderBytes));
  const bool possible = batch.base_offset >= Offset(0) &&
                        batch.base_offset <= Offset(log::kOffsetMax) &&
                        batch.last_offset_delta >= 0;
  if (!possible || !batch.crc_matches()) {
    rest_ = Rest::kDamaged;
    in_last_batch_ = position_ + size == size_;
    return std::nullopt;
  }
  position_ += size;
  return batch;
}

// The CRC does not cover a batch's length. So one that seems to end beyond the file is whole, and
// its length damaged, when its CRC matches up to the file's end or to the header of the next
// offset.
bool SegmentFile::hides_sound_batch(const protocol::BatchHeader& header) {
  constexpr std::int64_t kBatchBytesMax = 128 * kChunkBytes;
  const Bytes rest = read(position_ + kHeaderBytes, kBatchBytesMax);
  const auto ends_at = [&](std::size_t end) {
    return protocol::Batch(header, rest.slice(0, end)).crc_matches();
  };
  std::string next;
  const auto offset = static_cast<std::uint64_t>(header.base_offset.value()) +
                      static_cast<std::uint64_t>(header.last_offset_delta) + 1;
  for (int shift = 56; shift >= 0; shift -= 8) next += static_cast<char>(offset >> shift);
  const std::string_view text = text_of(rest.view());
  std::size_t at = text.find(next);
  for (int tries = 0; at != std::string_view::npos && tries < kCandidatesMax; ++tries) {
    if (ends_at(at)) return true;
    at = text.find(next, at + 1);
  }
  return ends_at(rest.size());
}

SegmentFile::Rest SegmentFile::rest_without_header(const Bytes& head) {
  const auto is_zero = [](std::byte b) { return b == std::byte{0}; };
  if (head.size() <= kMagicAt) return Rest::kTorn;
  if (!std::ranges::all_of(head.view(), is_zero)) {
    if (std::to_integer<int>(head.view()[kMagicAt]) < protocol::kMagicV2) return Rest::kOldFormat;
    return head.size() < protocol::kBatchHeaderBytes ? Rest::kTorn : Rest::kDamaged;
  }
  for (std::int64_t at = position_; at < size_; at += kChunkBytes) {
    const Bytes chunk = read(at, kChunkBytes);
    if (!std::ranges::all_of(chunk.view(), is_zero)) return Rest::kDamaged;
  }
  return Rest::kTorn;
}

}  // namespace logarium::live
