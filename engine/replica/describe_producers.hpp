#pragma once
// DescribeProducers (KIP-664): what any replica knows of its producers and their open transactions.

#include "engine/replica/env.hpp"

namespace logarium::replica {

// Answers in this step.
void describe_producers(Env& env, const rpc::Request& request);

}  // namespace logarium::replica
