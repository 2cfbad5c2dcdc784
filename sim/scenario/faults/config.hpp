#pragma once
// Changes of dynamic configs, as `kafka-configs --alter` makes them.

#include <string>
#include <vector>

#include "engine/config/definition.hpp"
#include "engine/metadata/delta.hpp"
#include "sim/scenario/faults/admin.hpp"

namespace logarium::scenario::faults {

struct ConfigChange : AdminFault {
  ConfigMap config;
  std::vector<std::string> deleted;

  [[nodiscard]] virtual ConfigKind kind() const = 0;
  [[nodiscard]] bool deletes(std::string_view name) const {
    return std::ranges::count(deleted, name) > 0;
  }
  void fields(Visitor& v) override;
  void validate(const Validation& check) const override;
  bool apply(Injection& in) const override { return request(in, resource()); }
  [[nodiscard]] bool changes_nothing(const metadata::Image& image,
                                     const world::World& world) const override {
    return keeps(resource(), image, world);
  }

 protected:
  [[nodiscard]] virtual metadata::ConfigResource resource() const = 0;
  bool request(Injection& in, const metadata::ConfigResource& of) const;
  // Whether every server would go by the same values afterwards.
  [[nodiscard]] bool keeps(const metadata::ConfigResource& of, const metadata::Image& image,
                           const world::World& world) const;
};

struct ChangeConfig final : Described<ChangeConfig, ConfigChange> {
  static constexpr auto kDescriptor =
      Descriptor("change config", "", "Changes configs of a topic.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  std::string topic;

  [[nodiscard]] ConfigKind kind() const override { return ConfigKind::kTopic; }
  [[nodiscard]] metadata::ConfigResource resource() const override {
    return {metadata::ResourceType::kTopic, topic};
  }
  void fields(Visitor& v) override {
    v.text({"topic", "The topic.", Need::kRequired}, topic, TextKind::kTopic);
    ConfigChange::fields(v);
  }
};

struct ChangeBrokerConfig final : Described<ChangeBrokerConfig, ConfigChange> {
  static constexpr auto kDescriptor =
      Descriptor("change broker config", "",
                 "Changes dynamic configs of brokers, or their cluster-wide defaults.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});

  [[nodiscard]] ConfigKind kind() const override { return ConfigKind::kServer; }
  [[nodiscard]] metadata::ConfigResource resource() const override {
    return {metadata::ResourceType::kBroker, ""};
  }
  void fields(Visitor& v) override {
    v.texts({"target", "Brokers; without it, the cluster-wide default."}, target,
            TextKind::kTarget);
    ConfigChange::fields(v);
  }
  void validate(const Validation& check) const override;
  bool apply(Injection& in) const override;
  [[nodiscard]] bool changes_none_of(const std::vector<NodeIndex>& brokers,
                                     const metadata::Image& image, const world::World& world) const;
};

struct ChangeGroupConfig final : Described<ChangeGroupConfig, ConfigChange> {
  static constexpr auto kDescriptor =
      Descriptor("change group config", "", "Changes configs of a KIP-848 consumer group.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  std::string group;

  [[nodiscard]] ConfigKind kind() const override { return ConfigKind::kGroup; }
  [[nodiscard]] metadata::ConfigResource resource() const override {
    return {metadata::ResourceType::kGroup, group};
  }
  void fields(Visitor& v) override {
    v.text({"group", "The consumer group.", Need::kRequired}, group, TextKind::kFree);
    ConfigChange::fields(v);
  }
  void validate(const Validation& check) const override {
    check.names.group(group, check.path("group"), check.findings);
    ConfigChange::validate(check);
  }
  // Whether the group has simulated members, and none of them may use KIP-848.
  [[nodiscard]] bool is_classic(const Model& model) const;
};

// The configs that faults of this kind set.
[[nodiscard]] std::vector<const ConfigMap*> changed_configs(const Model& model, ConfigKind kind);

}  // namespace logarium::scenario::faults
