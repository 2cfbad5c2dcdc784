#include "engine/protocol/codec/wire.hpp"

#include <string>

namespace logarium::protocol {

Error not_decoded(ApiKey key, Message::Direction way, std::int16_t version,
                  std::string_view reason) {
  return {std::string(name_of(key)) +
          (way == Message::Direction::kRequest ? " request v" : " response v") +
          std::to_string(version) + ": " + std::string(reason)};
}

}  // namespace logarium::protocol
