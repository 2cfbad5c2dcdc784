#include "engine/zk_mode/entities.hpp"

#include <fmt/format.h>

#include <charconv>

#include "engine/zk_mode/znodes.hpp"

namespace logarium::zk_mode {
namespace {

using metadata::QuotaEntity;
using Kind = QuotaEntity::Part::Kind;

constexpr std::string_view kDefaultEntity = "<default>";

// As Kafka's Sanitizer: URL encoding. The dots of "." and ".." are encoded too, since no znode can
// have those names.
std::string sanitized(const QuotaEntity::Part& part) {
  if (part.kind == Kind::kDefault) return std::string(kDefaultEntity);
  const bool dots = part.name == "." || part.name == "..";
  std::string out;
  for (const char c : part.name) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                       c == '-' || c == '_' || (c == '.' && !dots);
    out += plain ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return out;
}

QuotaEntity::Part part_named(std::string_view text) {
  if (text == kDefaultEntity) return {Kind::kDefault};
  std::string name;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned char byte = 0;
    const bool escaped =
        text[i] == '%' && i + 2 < text.size() &&
        std::from_chars(&text[i + 1], &text[i + 1] + 2, byte, 16).ptr == &text[i + 1] + 2;
    name += escaped ? static_cast<char>(byte) : text[i];
    if (escaped) i += 2;
  }
  return {Kind::kNamed, name};
}

std::optional<QuotaEntity> quota_entity_of(std::string_view entity) {
  if (const auto name = znode::below("clients", entity); !name.empty()) {
    return QuotaEntity{.client_id = part_named(name)};
  }
  if (const auto name = znode::below("ips", entity); !name.empty()) {
    return QuotaEntity{.ip = part_named(name)};
  }
  const std::string_view rest = znode::below("users", entity);
  if (rest.empty()) return std::nullopt;
  const std::string_view user = rest.substr(0, rest.find('/'));
  const std::string_view client = znode::below("clients", znode::below(user, rest));
  return QuotaEntity{.user = part_named(user),
                     .client_id = client.empty() ? QuotaEntity::Part() : part_named(client)};
}

// "1024", "12.5", or "1.048576E7" as Java prints it; to three decimal places.
std::optional<protocol::Float64> quota_value(std::string_view text) {
  const std::size_t e = std::min(text.find_first_of("eE"), text.size());
  const auto exponent = e < text.size() ? parse_decimal(text.substr(e + 1)) : 0;
  std::string digits(text.substr(0, e));
  const std::size_t point = std::min(digits.find('.'), digits.size());
  digits.erase(point, 1);
  constexpr std::int64_t kExponentMax = 18;
  if (!exponent || *exponent < 0 || *exponent > kExponentMax) return std::nullopt;
  digits.resize(point + static_cast<std::size_t>(*exponent), '0');
  const auto whole = parse_decimal(digits);
  if (!whole || *whole < 0) return std::nullopt;
  std::string fraction(e == text.size() && point < e ? text.substr(point + 1) : "");
  fraction.resize(3, '0');
  return protocol::float64_of(*whole,
                              std::max<std::int64_t>(0, parse_decimal(fraction).value_or(0)));
}

void add_quota_records(StepContext& ctx, const metadata::Image& image, const QuotaEntity& who,
                       const Properties& stored, std::vector<metadata::Record>& records) {
  const auto data = metadata::entity_data<metadata::ClientQuotaRecord::EntityData>(who);
  if (const auto* before = image.quotas().find(who)) {
    for (const auto& [key, value] : **before) {
      records.emplace_back(metadata::ClientQuotaRecord{data, key, value, true});
    }
  }
  for (const auto& [key, text] : stored) {
    if (const auto value = quota_value(text)) {
      records.emplace_back(metadata::ClientQuotaRecord{data, key, *value, false});
    } else {
      ctx.warn(fmt::format("/config/{}: {} is not a quota and has no effect", entity_of(who), key));
    }
  }
}

void add_config_records(const metadata::Image& image, const metadata::ConfigResource& resource,
                        const Properties& stored, std::vector<metadata::Record>& records) {
  const auto type = static_cast<std::int8_t>(resource.type);
  for (const auto& [name, value] : image.config(resource.type, resource.name)) {
    records.emplace_back(metadata::ConfigRecord{type, resource.name, name, std::nullopt});
  }
  for (const auto& [name, value] : stored) {
    records.emplace_back(metadata::ConfigRecord{type, resource.name, name, value});
  }
}

}  // namespace

void add_entity_records(StepContext& ctx, const metadata::Image& image, const Reading& reading,
                        const std::string& entity, std::vector<metadata::Record>& records) {
  const Found* found = reading.find(znode::child(znode::kConfig, entity));
  const Result<Properties> stored = parse_config_znode(found == nullptr ? "" : found->data);
  if (!stored) {
    return ctx.warn(fmt::format("/config/{} has no effect: {}", entity, stored.error().message));
  }
  if (const std::string topic(znode::below("topics", entity)); !topic.empty()) {
    add_config_records(image, {metadata::ResourceType::kTopic, topic}, stored.value(), records);
  } else if (const std::string broker(znode::below("brokers", entity)); !broker.empty()) {
    add_config_records(image,
                       {metadata::ResourceType::kBroker, broker == kDefaultEntity ? "" : broker},
                       stored.value(), records);
  } else if (const auto who = quota_entity_of(entity)) {
    add_quota_records(ctx, image, *who, stored.value(), records);
  }
}

std::string entity_of(const metadata::ConfigResource& resource) {
  if (resource.type == metadata::ResourceType::kTopic) return znode::child("topics", resource.name);
  if (resource.type != metadata::ResourceType::kBroker) return {};
  return znode::child("brokers", resource.name.empty() ? kDefaultEntity : resource.name);
}

std::string entity_of(const QuotaEntity& who) {
  if (who.ip.present()) return znode::child("ips", sanitized(who.ip));
  const std::string user = znode::child("users", sanitized(who.user));
  if (!who.client_id.present()) return user;
  const std::string client = znode::child("clients", sanitized(who.client_id));
  return who.user.present() ? znode::child(user, client) : client;
}

Properties quota_properties(const metadata::QuotaValues& values) {
  Properties out;
  for (const auto& [key, value] : values) {
    const std::int64_t thousandths = protocol::thousandths(value).value_or(0);
    out[key] = thousandths % 1000 == 0
                   ? std::to_string(thousandths / 1000)
                   : fmt::format("{}.{:03}", thousandths / 1000, thousandths % 1000);
  }
  return out;
}

std::vector<std::string> entities_besides_topics(const metadata::Image& image) {
  std::vector<std::string> out;
  for (const auto& entry : image.configs()) {
    if (entry.key.type == metadata::ResourceType::kBroker) out.push_back(entity_of(entry.key));
  }
  for (const auto& entry : image.quotas()) out.push_back(entity_of(entry.key));
  return out;
}

}  // namespace logarium::zk_mode
