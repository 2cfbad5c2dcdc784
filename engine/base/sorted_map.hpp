#pragma once
// SortedMap: a map in ascending order, with its keys in an array of their own. A search reads a few
// adjacent cache lines, where std::map reads one node per level. It suits large values whose keys
// mostly arrive in ascending order: inserting elsewhere moves all later entries.
//
// Inserting or erasing invalidates references and iterators.

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "engine/base/ensure.hpp"

namespace logarium {

template <class Key, class Value>
class SortedMap {
 public:
  using Entry = std::pair<Key, Value>;
  using Iterator = typename std::vector<Entry>::const_iterator;

  [[nodiscard]] std::size_t size() const { return keys_.size(); }
  [[nodiscard]] bool empty() const { return keys_.empty(); }
  [[nodiscard]] Iterator begin() const { return entries_.begin(); }
  [[nodiscard]] Iterator end() const { return entries_.end(); }
  [[nodiscard]] Iterator find(Key key) const {
    const auto at = std::ranges::lower_bound(keys_, key);
    return at != keys_.end() && *at == key ? begin() + (at - keys_.begin()) : end();
  }
  [[nodiscard]] bool contains(Key key) const { return find(key) != end(); }
  // REQUIRES: contains(key).
  [[nodiscard]] const Value& at(Key key) const {
    const auto found = find(key);
    ENSURE(found != end());
    return found->second;
  }

  // Inserts a default value if the key is new.
  Value& operator[](Key key) {
    const auto at = std::ranges::lower_bound(keys_, key);
    const auto entry = entries_.begin() + (at - keys_.begin());
    if (at != keys_.end() && *at == key) return entry->second;
    keys_.insert(at, key);
    return entries_.emplace(entry, key, Value{})->second;
  }
  // Erases the entries for which `predicate` is true, and returns their number.
  template <class Predicate>
  std::size_t erase_if(const Predicate& predicate) {
    const std::size_t erased = std::erase_if(entries_, predicate);
    if (erased == 0) return 0;
    entries_.shrink_to_fit();
    keys_ = std::vector<Key>(entries_.size());
    std::ranges::transform(entries_, keys_.begin(), &Entry::first);
    return erased;
  }

 private:
  std::vector<Key> keys_;
  std::vector<Entry> entries_;
};

}  // namespace logarium
