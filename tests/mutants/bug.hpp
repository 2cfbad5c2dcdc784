#pragma once
// The switch of the planted bugs. build.sh includes it in each patched file.

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <set>

// Whether the environment has BUG=number. With BUG=0 it prints each number once.
inline bool is_planted(long number) {
  static const char* const kChosen = std::getenv("BUG");
  static const long kOn = kChosen == nullptr ? -1 : std::strtol(kChosen, nullptr, 10);
  static std::set<long> reached;
  if (kOn == 0 && reached.insert(number).second) std::fprintf(stderr, "HIT %ld\n", number);
  return number == kOn;
}

#define BUG(number) is_planted(number)
