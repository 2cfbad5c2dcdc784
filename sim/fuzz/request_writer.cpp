#include "sim/fuzz/request_writer.hpp"

#include <charconv>
#include <map>
#include <optional>
#include <utility>

#include "engine/protocol/consumer_protocol.hpp"
#include "engine/protocol/field_visitor.hpp"
#include "engine/protocol/float64.hpp"
#include "engine/protocol/framing.hpp"
#include "sim/fuzz/batches.hpp"
#include "sim/fuzz/names.hpp"
#include "sim/fuzz/values.hpp"

namespace logarium::fuzz {
namespace {

using protocol::FieldInfo;
using protocol::FieldType;

class RequestWriter final : public protocol::FieldVisitor {
 public:
  RequestWriter(const RequestWish& wish, Random& random) : wish_(wish), random_(random) {
    brief_ = wish.api.key == protocol::ApiKey::kConsumerGroupHeartbeat &&
             wish.known.generation > 0 && random.below(2) == 0;
  }

  void number(const FieldInfo& field, std::int64_t& value) override {
    const Choices* choices = value_choices(place_of(field));
    if (choices == nullptr && field.type == FieldType::kBool) value = random_.between(0, 1);
    if (choices == nullptr) return;
    value = number_of(pick(*choices), field.type);
    if (field.type == FieldType::kFloat64 && value >= 0)
      value = static_cast<std::int64_t>(protocol::float64_of(value));
    if (field.name == "ResourceType") resource_ = static_cast<Resource>(value);
    // AlterConfigs would remove the configs that it does not name.
    if (resource_ == Resource::kBroker && wish_.api.key == protocol::ApiKey::kAlterConfigs)
      dry_ = true;
  }
  void text(const FieldInfo& field, std::string& value) override {
    value = (drawn_ ? std::exchange(drawn_, {}) : draw_text(field)).value_or("");
  }
  void uuid(const FieldInfo& field, Uuid& value) override {
    const Choices* choices = value_choices(place_of(field));
    const std::string_view choice = choices == nullptr ? "0" : pick(*choices);
    if (choice == "$random") value = random_.uuid();
    if (choice != "$topic id") return;
    const auto known = wish_.known.topic_ids.find(topic_ ? *topic_ : next_topic());
    if (known != wish_.known.topic_ids.end()) value = known->second;
  }
  void bytes(const FieldInfo& field, Bytes& value) override {
    const auto version = static_cast<std::int16_t>(random_.between(0, 3));
    if (is_odd()) {
      value = Bytes::copy_of(random_.below(2) == 0 ? "" : "fuzz");
    } else if (field.name == "Metadata") {
      protocol::ConsumerProtocolSubscription subscription;
      protocol::fill(subscription, *this, version);
      value = protocol::encode_subscription(subscription, version);
    } else if (field.name == "Assignment") {
      protocol::ConsumerProtocolAssignment assignment;
      protocol::fill(assignment, *this, version);
      value = protocol::encode_assignment(assignment, version);
    } else if (field.name != "UserData") {
      value = Bytes::copy_of("fuzz");
    }
  }
  void records(const FieldInfo&, protocol::Records& value) override {
    const protocol::Batch batch = usual_batch(wish_.subject, wish_.known, wish_.now_ms, random_);
    // A batch has many fields.
    value =
        is_odd() || is_odd() || is_odd() ? odd_records(batch, random_) : protocol::Records{batch};
  }
  bool presence(const FieldInfo& field, bool) override {
    if (brief_ && random_.below(4) != 0) return false;
    if (field.list) {
      length_ = pick(length_choices(place_of(field)));
      return *length_ != "null" || (length_.reset(), false);
    }
    if (field.type == FieldType::kString) return (drawn_ = draw_text(field)).has_value();
    return is_odd() == (field.type == FieldType::kStruct);
  }
  std::size_t open_list(const FieldInfo& field, std::size_t) override {
    const std::string_view length =
        length_ ? *std::exchange(length_, {}) : pick(length_choices(place_of(field)));
    levels_.push_back({field.name, -1, random_.below(wish_.brokers.size())});
    return static_cast<std::size_t>(number_of(length, FieldType::kInt32));
  }
  void close_list(const FieldInfo&) override { levels_.pop_back(); }
  void open_struct(const FieldInfo& field) override {
    if (field.name.empty()) ++levels_.back().index;
    topic_.reset();
  }
  void close_struct(const FieldInfo&) override {}

 private:
  // A list that is being written.
  struct Level {
    std::string_view name;
    std::int64_t index;
    std::size_t next_broker;
  };

  [[nodiscard]] FieldPlace place_of(const FieldInfo& field) const {
    const std::string_view list = levels_.empty() ? "" : levels_.back().name;
    return {wish_.api.name, list, field.name.empty() ? list : field.name};
  }
  bool is_odd() { return fields_++ == wish_.odd_at || random_.chance_ppm(wish_.odd_ppm); }
  // Whether this is not the first entry of the request's list.
  [[nodiscard]] bool in_later_entry() const { return !levels_.empty() && levels_[0].index > 0; }
  // The entries of a batched request are about different transactions.
  [[nodiscard]] KnownProducer producer() const {
    const Knowledge& known = wish_.known;
    if (in_later_entry() && known.former.id >= 0) return known.former;
    return {wish_.subject.transactional_id, known.producer, known.producer_epoch};
  }
  std::string_view pick(std::string_view cell) {
    const std::vector<std::string_view> entries = entries_of(cell);
    std::string_view choice = entries[random_.below(entries.size())];
    if (choice.starts_with('!')) {
      dry_ = true;
      choice.remove_prefix(1);
    }
    return choice;
  }
  std::string_view pick(const Choices& choices) {
    return pick(!choices.odd.empty() && is_odd() ? choices.odd : choices.usual);
  }
  // The subject's comes first.
  std::string next_topic() { return topics_++ == 0 ? wish_.subject.topic : own_name(random_); }

  std::optional<std::string> draw_text(const FieldInfo& field) {
    const Choices* choices = value_choices(place_of(field));
    return choices == nullptr ? std::nullopt : text_of(pick(*choices));
  }
  std::optional<std::string> text_of(std::string_view choice) {
    if (choice == "null") return std::nullopt;
    if (!choice.starts_with('$')) return std::string(choice);
    const Subject& subject = wish_.subject;
    const Knowledge& known = wish_.known;
    if (choice == "$topic") return topic_ = next_topic();
    if (choice == "$any name") return own_name(random_);
    if (choice == "$group") return groups_++ == 0 ? subject.group : own_id(random_);
    if (choice == "$member") return known.member;
    if (choice == "$other member") return known.other_member;
    if (choice == "$own member")
      return known.member.empty() ? to_string(random_.uuid()) : known.member;
    if (choice == "$protocol type") return subject.connect ? "connect" : "consumer";
    if (choice == "$instance") return subject.instance;
    if (choice == "$transactional id") return producer().transactional_id;
    if (choice == "$transaction")
      return subject.transactional ? std::optional(subject.transactional_id) : std::nullopt;
    if (choice == "$long") return std::string(kOwnPrefix) + std::string(5000, 'x');
    return config_text(choice);
  }
  std::optional<std::string> config_text(std::string_view choice) {
    if (choice == "$resource") {
      if (resource_ == Resource::kBroker) return std::to_string(wish_.receiver.value());
      return resource_ == Resource::kGroup ? wish_.subject.group : next_topic();
    }
    if (choice == "$config") {
      const std::span<const ConfigRow> rows = config_rows(resource_);
      config_ = &rows[random_.below(rows.size())];
      return std::string(pick(config_->name));
    }
    ENSURE(choice == "$config value" || choice == "$odd config value");
    if (config_ == nullptr) return "1";
    return text_of(pick(choice == "$config value" ? config_->values.usual : config_->values.odd));
  }

  std::int64_t number_of(std::string_view choice, FieldType type) {
    if (choice == "$limit") return limit_of(type);
    if (choice == "$replica" || choice == "$broker") {
      const std::size_t at = choice == "$broker" ? 0 : levels_.back().next_broker++;
      return wish_.brokers[at % wish_.brokers.size()].value();
    }
    if (choice == "$partition") return wish_.subject.partition ^ (partitions_++ & 1);
    if (choice == "$index") return levels_.back().index;
    if (choice == "$time") return wish_.now_ms - random_.between(0, 10'000);
    if (choice == "$rebalance timeout") return brief_ ? -1 : 1000;
    if (choice == "$dry") return dry_ ? 1 : 0;
    if (choice.starts_with('$')) return known_number(choice);
    std::int64_t out = 0;
    std::from_chars(choice.data(), choice.data() + choice.size(), out);
    return out;
  }
  [[nodiscard]] std::int64_t known_number(std::string_view choice) const {
    const Knowledge& known = wish_.known;
    if (choice == "$offset") return known.offset;
    if (choice == "$session") return known.session;
    if (choice == "$session epoch") return known.session_epoch;
    if (choice == "$generation") return known.generation;
    if (choice == "$member epoch") return std::max<std::int64_t>(known.generation, 0);
    if (choice == "$previous generation") return known.generation - 1;
    if (choice == "$older generation") return known.generation - random_.between(1, 3);
    if (choice == "$producer") return producer().id;
    if (choice == "$epoch") return producer().epoch;
    ENSURE(choice == "$previous epoch");
    return producer().epoch - 1;
  }
  std::int64_t limit_of(FieldType type) {
    const std::int64_t most = type == FieldType::kInt64   ? INT64_MAX
                              : type == FieldType::kInt32 ? INT32_MAX
                                                          : INT16_MAX;
    const std::int64_t limits[] = {most, -most - 1, -1};
    return limits[random_.below(std::size(limits))];
  }

  const RequestWish& wish_;
  Random& random_;
  std::vector<Level> levels_;
  // Between presence() and the call for the value.
  std::optional<std::string> drawn_;
  std::optional<std::string_view> length_;
  std::optional<std::string> topic_;  // that the present struct has named
  std::int64_t fields_ = 0;
  std::int32_t groups_ = 0;
  std::int32_t topics_ = 0;
  std::int32_t partitions_ = 0;
  Resource resource_ = Resource::kTopic;
  const ConfigRow* config_ = nullptr;
  bool dry_ = false;
  bool brief_ = false;  // it leaves out most fields, as a KIP-848 member does with unchanged ones
};

}  // namespace

MessageRef write_request(const RequestWish& wish, Random& random) {
  const std::shared_ptr<protocol::WireMessage> request = wish.api.new_request();
  RequestWriter writer(wish, random);
  request->fill(writer, wish.version);
  // A server is to see the same whether or not the run serialises its messages.
  Frame frame;
  frame.body = request;
  frame.api_version = wish.version;
  frame.client_id = std::make_shared<const std::string>();
  std::vector<std::byte> bytes;
  const Result<Frame> decoded = protocol::round_trip(frame, bytes);
  return decoded ? decoded.value().body : frame.body;
}

}  // namespace logarium::fuzz
