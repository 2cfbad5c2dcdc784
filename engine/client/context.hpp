#pragma once
// What a client machine may use during one step besides its own state.

#include "engine/client/metadata.hpp"
#include "engine/rpc/outbound.hpp"

namespace logarium::client {

// The same for questions, which change nothing.
struct Outlook {
  const rpc::Outbound& outbound;
  const Metadata& metadata;
  Instant now;
};

struct Context {
  rpc::Port& port;
  Metadata& metadata;

  [[nodiscard]] Instant now() const { return port.step.now(); }
  [[nodiscard]] StepContext& step() const { return port.step; }
};

}  // namespace logarium::client
