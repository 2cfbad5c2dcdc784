#pragma once
// Rules: which of the protocol's rules are on. This header names no rule, so a new one rebuilds
// only the code that includes rules.hpp.

#include <array>
#include <cstddef>
#include <cstdint>

namespace logarium {

class StateVisitor;
enum class Rule : std::uint8_t;

inline constexpr std::size_t kRulesMax = 128;

// Plain data, part of a node's configuration.
class Rules {
 public:
  [[nodiscard]] constexpr bool on(Rule rule) const {
    return (off_[word_of(rule)] & bit_of(rule)) == 0;
  }
  constexpr void switch_off(Rule rule) { off_[word_of(rule)] |= bit_of(rule); }
  constexpr bool operator==(const Rules&) const = default;
  void describe(StateVisitor& v) const;

 private:
  static constexpr std::size_t word_of(Rule rule) { return static_cast<std::size_t>(rule) / 64; }
  static constexpr std::uint64_t bit_of(Rule rule) {
    return std::uint64_t{1} << (static_cast<unsigned>(rule) % 64);
  }
  std::array<std::uint64_t, kRulesMax / 64> off_{};
};

}  // namespace logarium
