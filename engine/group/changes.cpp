#include "engine/group/changes.hpp"

#include <type_traits>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/protocol/records.hpp"

namespace logarium::group {

protocol::Batch batch_of(const std::vector<Change>& changes, WallTime now,
                         std::optional<InTransaction> transaction) {
  ENSURE(!changes.empty());
  protocol::BatchOptions options;
  if (transaction) {
    options = {.producer_id = transaction->producer,
               .producer_epoch = transaction->epoch,
               .base_sequence = Sequence(0),
               .kind = protocol::BatchOptions::Kind::kTransactional};
  }
  protocol::BatchBuilder builder(options);
  for (const Change& change : changes) {
    const RecordBytes record =
        std::visit([](const auto& one) { return encode_record(one); }, change);
    protocol::NewRecord out;
    out.timestamp = now.unix_ms();
    out.key = record.key.view();
    if (record.value) out.value = record.value->view();
    builder.append(out);
  }
  return builder.build();
}

std::vector<std::pair<Offset, Change>> changes_of(const protocol::Batch& batch) {
  std::vector<std::pair<Offset, Change>> changes;
  if (batch.is_control()) return changes;
  protocol::RecordReader reader(batch);
  protocol::RecordView record;
  while (reader.next(record)) {
    if (!record.key) continue;
    RecordBytes bytes{reader.share(*record.key), std::nullopt};
    if (record.value) bytes.value = reader.share(*record.value);
    auto decoded = decode_record(bytes);
    if (!decoded) continue;
    std::visit(
        [&](auto&& one) {
          using Kind = std::decay_t<decltype(one)>;
          if constexpr (!std::is_same_v<Kind, OtherRecord>) {
            changes.emplace_back(record.offset, std::forward<decltype(one)>(one));
          }
        },
        std::move(decoded).value());
  }
  return changes;
}

const std::string& group_of(const Change& change) {
  return std::visit([](const auto& one) -> const std::string& { return one.key.group; }, change);
}

bool has_value(const Change& change) {
  return std::visit([](const auto& one) { return one.value.has_value(); }, change);
}

}  // namespace logarium::group
