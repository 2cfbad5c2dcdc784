#include "sim/lab/relay.hpp"

#include <memory>
#include <utility>

namespace logarium::lab {
namespace {

struct RelayCommand final : Command {
  explicit RelayCommand(Action given) : action(std::move(given)) {}
  // The action itself enters the digest when it is performed.
  [[nodiscard]] std::uint64_t hash() const override { return action.index(); }
  Action action;
};

class Relay final : public Node {
 public:
  void step(const Now&, const Input& input, Effects& out) override {
    if (const auto* given = std::get_if<CommandInput>(&input)) {
      out.add(static_cast<const RelayCommand&>(*given->command).action);
    }
  }
  [[nodiscard]] Instant next_deadline() const override { return kNever; }
  [[nodiscard]] std::unique_ptr<Node> clone() const override { return std::make_unique<Relay>(); }
  void describe(StateVisitor&) const override {}
  [[nodiscard]] std::uint64_t random_fingerprint() const override { return 0; }
};

}  // namespace

world::NodeOptions relay_node(std::string name) {
  world::NodeOptions options;
  options.name = std::move(name);
  options.kind = world::NodeKind::kClient;
  options.prototype = std::make_shared<Relay>();
  return options;
}

CommandRef relayed(Action action) { return std::make_shared<RelayCommand>(std::move(action)); }

}  // namespace logarium::lab
