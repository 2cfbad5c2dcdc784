#include "sim/observers/hindrances.hpp"

#include <utility>

#include "engine/base/note.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/protocol/api_key.hpp"

namespace logarium::run {
namespace {

std::uint64_t throttled_in(const Effects& effects) {
  std::uint64_t responses = 0;
  for (const Action& action : effects.actions) {
    const auto* send = std::get_if<Send>(&action);
    if (send != nullptr && send->frame.body->throttle_ms() > 0) ++responses;
  }
  return responses;
}

}  // namespace

void Hindrances::on_event(const world::EventView& event) {
  if (quotas_) throttled_ += throttled_in(*event.effects);
  for (const std::string_view mark : event.effects->marks) ++marks_[mark];
  for (const Note& note : event.effects->notes) {
    if (const auto* answered = note.get_if<note::ProduceAnswered>()) {
      if (answered->error != 0) ++partitions_[answered->partition].refused[answered->error];
    } else if (const auto* injected = note.get_if<note::ErrorInjected>()) {
      const bool produce =
          injected->api_key == static_cast<std::int16_t>(protocol::ApiKey::kProduce);
      if (produce) ++injected_[injected->error];
    }
  }
}

std::uint64_t Hindrances::throttled_silently() const {
  const auto found = marks_.find("server: a producer with acks=0 is throttled");
  return found == marks_.end() ? 0 : found->second;
}

bool Hindrances::held_back() const {
  return marks_.contains("replica: a follower is throttled") ||
         marks_.contains("replica: a follower throttles itself");
}

bool Hindrances::marker_waited() const {
  return marks_.contains("txn: a marker's partition has no leader");
}

bool Hindrances::repeated_nonce() const {
  return marks_.contains("server: a client repeats its SCRAM nonce");
}

bool Hindrances::offsets_timed_out() const {
  return marks_.contains("client: a member's OffsetFetch times out");
}

const Hindrances::OfPartition* Hindrances::find(PartitionRef partition) const {
  const auto found = partitions_.find(partition);
  return found == partitions_.end() ? nullptr : &found->second;
}

}  // namespace logarium::run
