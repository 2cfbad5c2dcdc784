#include "engine/server/state_topic.hpp"

#include "engine/base/state_visitor.hpp"
#include "engine/metadata/image.hpp"

namespace logarium::server {

coordinator::Call call_of(const rpc::Request& request) {
  const std::string host = request.caller ? request.caller->host : std::string();
  return {.id = coordinator::CallId(request.id.value()),
          .body = request.body,
          .version = request.api_version,
          .client_id = request.client_id ? *request.client_id : std::string(),
          .client_host = host.empty() ? host : "/" + host,
          .topic_filter = request.topic_filter};
}

void StateTopic::provide(rpc::Port& port, AutoTopics& topics) const {
  if (id_) return;
  topics.create_internal(port, making_.name, making_.partitions, making_.replication_factor,
                         making_.configs);
}

void StateTopic::metadata_applied(const metadata::Image& image) {
  const metadata::Topic* topic = image.topic(making_.name);
  id_ = topic == nullptr ? std::nullopt : std::optional(topic->id);
}

bool StateTopic::leads(PartitionRef partition) const {
  const auto at = leading_.find(partition.partition);
  return at != leading_.end() && at->second == partition.topic;
}

std::optional<coordinator::Appended> StateTopic::perform(const Surroundings& with,
                                                         coordinator::Event& event,
                                                         std::optional<log::Guard> guard) const {
  if (auto* answer = std::get_if<coordinator::event::Answer>(&event)) {
    with.port.answer(rpc::RequestId(answer->call.value()), std::move(answer->response));
    return std::nullopt;
  }
  if (const auto* read = std::get_if<coordinator::event::Read>(&event)) {
    with.replicas.read_local(with.port, ref(read->partition), read->epoch, read->from);
    return std::nullopt;
  }
  auto& append = std::get<coordinator::event::Append>(event);
  const auto outcome = with.replicas.append_local(
      with.port,
      {ref(append.partition), append.epoch, std::move(append.batch), guard, needs_min_isr_});
  if (const auto* written = std::get_if<log::Appended>(&outcome)) {
    return coordinator::Appended{append.partition, written->base};
  }
  return coordinator::Appended{append.partition, std::nullopt,
                               std::get<protocol::ErrorCode>(outcome)};
}

void StateTopic::describe(StateVisitor& v) const { visit(v, "leading", leading_); }

}  // namespace logarium::server
