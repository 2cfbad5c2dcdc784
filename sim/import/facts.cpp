#include "sim/import/facts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "engine/base/printable.hpp"
#include "engine/base/some_of.hpp"

namespace logarium::importer {
namespace {

bool is_name_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
         c == '_' || c == '-';
}

}  // namespace

void Notes::add(Kind kind, std::string text, std::string subject) {
  auto note = std::find_if(notes_.begin(), notes_.end(),
                           [&](const Note& one) { return one.kind == kind && one.text == text; });
  if (note == notes_.end()) note = notes_.insert(note, {kind, std::move(text), {}, {}});
  if (!subject.empty() && note->seen.insert(subject).second)
    note->subjects.push_back(std::move(subject));
}

bool Notes::has(std::string_view text) const {
  return std::ranges::count(notes_, text, &Note::text) > 0;
}

std::vector<std::string> Notes::lines() const {
  constexpr std::size_t kSubjectsShown = 100;
  constexpr std::array<std::pair<Kind, std::string_view>, 3> kKinds = {
      {{Kind::kMapped, "mapped"}, {Kind::kAssumed, "assumed"}, {Kind::kLeftOut, "left out"}}};
  std::vector<std::string> out;
  for (const auto& [kind, word] : kKinds) {
    for (const Note& note : notes_) {
      if (note.kind != kind) continue;
      std::string line = fmt::format("{}: {}", word, note.text);
      if (!note.subjects.empty()) line += ": " + some_of(note.subjects, kSubjectsShown);
      out.push_back(printable(line));
    }
  }
  return out;
}

void Facts::use_zookeeper(std::size_t servers) {
  zookeeper = true;
  zookeeper_addresses = std::max(zookeeper_addresses, servers);
  elr = false;
}

void Facts::identify(const std::string& topic, const std::string& id) {
  constexpr std::size_t kIdLength = 22;
  if (id.size() != kIdLength) return;
  TopicFacts& facts = topics[topic];
  const std::string before = std::exchange(facts.id, id);
  if (before.empty() || before == id) return;
  notes.add(Notes::Kind::kAssumed, "of several topics with one name, the last one described holds",
            topic);
  std::erase_if(facts.replicas,
                [&](const auto& one) { return !facts.reassigned.contains(one.first); });
  facts.described_partitions = 0;
  facts.partitions = facts.replicas.empty() ? 0 : facts.replicas.rbegin()->first + 1;
}

void Facts::place(const std::string& topic, std::int32_t partition, Replicas replicas) {
  TopicFacts& facts = topics[topic];
  facts.partitions = std::max(facts.partitions, partition + 1);
  for (const BrokerId id : replicas) brokers.try_emplace(id);
  if (facts.reassigned.contains(partition)) return;
  Replicas& known = facts.replicas[partition];
  if (!known.empty() && known != replicas) {
    notes.add(Notes::Kind::kAssumed, "of several assignments of a partition, the last one holds",
              fmt::format("{}-{}", topic, partition));
  }
  known = std::move(replicas);
}

void Facts::reassign(const std::string& topic, std::int32_t partition, Replicas replicas) {
  topics[topic].reassigned.erase(partition);
  place(topic, partition, std::move(replicas));
  topics[topic].reassigned.insert(partition);
}

bool remove_replicas(Replicas& replicas, const Replicas& ids) {
  Replicas rest = replicas;
  std::erase_if(rest, [&ids](BrokerId id) { return std::count(ids.begin(), ids.end(), id) > 0; });
  if (rest.empty() || rest == replicas) return false;
  replicas = std::move(rest);
  return true;
}

bool is_legal_name(std::string_view name) {
  constexpr std::size_t kLengthMax = 249;
  return !name.empty() && name.size() <= kLengthMax && name != "." && name != ".." &&
         std::all_of(name.begin(), name.end(), is_name_character);
}

std::string unique_name(std::string_view text, std::set<std::string>& taken) {
  constexpr std::size_t kStemMax = 230;  // leaves room for numbers
  std::string stem(text.substr(0, kStemMax));
  std::replace_if(
      stem.begin(), stem.end(), [](char c) { return !is_name_character(c); }, '_');
  if (!is_legal_name(stem)) stem += '_';
  std::string name = stem;
  for (int n = 2; !taken.insert(name).second; ++n) name = fmt::format("{}.{}", stem, n);
  return name;
}

std::optional<std::int32_t> to_index(std::string_view text) {
  std::int32_t value = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value);
  if (error != std::errc() || stop != end || value < 0) return std::nullopt;
  return value;
}

std::vector<std::string_view> split(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> out;
  for (std::size_t at = text.find_first_not_of(separators); at != std::string_view::npos;) {
    const std::size_t end = text.find_first_of(separators, at);
    out.push_back(text.substr(at, end - at));
    at = text.find_first_not_of(separators, end);
  }
  return out;
}

}  // namespace logarium::importer
