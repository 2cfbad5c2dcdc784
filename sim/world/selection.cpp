#include "sim/world/selection.hpp"

#include <algorithm>

#include "engine/base/hash.hpp"

#include "engine/protocol/enveloping.hpp"
#include "engine/protocol/framing.hpp"
#include "engine/protocol/messages/envelope.hpp"

namespace logarium::world {
namespace {

// Of a forwarded request and its response: the version of the request in the Envelope.
std::int16_t version_of(const Exchange& exchange) {
  const Frame& frame = exchange.request == nullptr ? exchange.message : *exchange.request;
  if (protocol::carried_api_key(*frame.body) != frame.body->api_key() &&
      frame.body->direction() == Message::Direction::kRequest) {
    const Bytes& inner = protocol::as<protocol::EnvelopeRequest>(frame.body).request_data;
    return protocol::peek_request(inner).value().api_version;
  }
  return exchange.message.api_version;
}

}  // namespace

Mismatch Selection::mismatch(const Exchange& exchange) const {
  const Message* request = exchange.request == nullptr ? nullptr : exchange.request->body.get();
  const Message& message = *exchange.message.body;
  // In a fetch session only the response may name a partition.
  const auto about = [&](const PartitionChoice& choice) {
    return is_about(message, choice) || (request != nullptr && is_about(*request, choice));
  };
  if (partitions && !about(*partitions)) {
    return about({partitions->topic, std::nullopt, partitions->ids}) ? Mismatch::kPartition
                                                                     : Mismatch::kTopic;
  }
  if (!group.empty()) {
    const std::vector<std::string> named = groups_of(request != nullptr ? *request : message);
    if (std::find(named.begin(), named.end(), group) == named.end()) return Mismatch::kGroup;
  }
  const std::int16_t version = version_of(exchange);
  return version < version_min || version > version_max ? Mismatch::kVersion : Mismatch::kNone;
}

void Selection::name_topic(Uuid id, const std::string& name) {
  if (partitions && partitions->topic == name) partitions->ids.push_back(id);
}

bool Selector::matches(const Exchange& exchange) const {
  return !spent() && selection_.mismatch(exchange) == Mismatch::kNone;
}

bool Selector::drawn(std::uint64_t ends, std::uint64_t number) const {
  return selection_.draws->derive("match", fold(ends, number)).chance_ppm(ppm_);
}

bool Selector::takes(const Exchange& exchange, Random& stream) {
  if (!matches(exchange) || ++tally_.seen < selection_.nth) return false;
  if (ppm_ < kAlwaysPpm) {
    const bool hit = selection_.draws ? drawn(exchange.ends, ++seen_by_ends_[exchange.ends])
                                      : stream.chance_ppm(ppm_);
    if (!hit) return false;
  }
  ++tally_.hits;
  if (tally_.numbers.size() < Tally::kNumbersMax) tally_.numbers.push_back(tally_.seen);
  return true;
}

bool Selector::would_take(const Exchange& exchange) const {
  if (!matches(exchange) || tally_.seen + 1 < selection_.nth) return false;
  if (ppm_ >= kAlwaysPpm) return true;
  if (!selection_.draws) return false;
  const auto seen = seen_by_ends_.find(exchange.ends);
  return drawn(exchange.ends, seen == seen_by_ends_.end() ? 1 : seen->second + 1);
}

}  // namespace logarium::world
