#include "sim/judge/producer_settings.hpp"

#include "engine/base/ensure.hpp"
#include "sim/scenario/clients.hpp"

namespace logarium::run {

ProducerConfig config_of(const scenario::Client& producer) {
  Properties properties;
  for (const auto& [name, value] : scenario::producer_configs(producer))
    properties[name] = value.text;
  Result<ProducerConfig> config = parse_producer_config(properties);
  ENSURE(config.ok());
  return std::move(config).value();
}

}  // namespace logarium::run
