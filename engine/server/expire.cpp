#include "engine/server/expire.hpp"

#include "engine/base/hash.hpp"

namespace logarium::server {

std::uint64_t Expire::hash() const {
  const std::uint64_t hash = absorb(hash_text(name), static_cast<std::uint64_t>(what));
  return absorb(absorb(hash, static_cast<std::uint64_t>(broker.value())),
                static_cast<std::uint64_t>(by.ns));
}

std::uint64_t Expired::hash() const {
  return absorb(absorb(1, static_cast<std::uint64_t>(deadlines)),
                static_cast<std::uint64_t>(early.ns));
}

}  // namespace logarium::server
