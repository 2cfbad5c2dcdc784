#include "sim/workload/balance.hpp"

#include <charconv>
#include <string>

#include "sim/workload/record_value.hpp"

namespace logarium::workload {
namespace {

constexpr std::string_view kBalanceHeader = "balance";

template <class Number>
bool read_decimal(std::string_view text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size();
}

}  // namespace

client::ProduceRecord balance_record(const Balance& balance, Uid uid, std::size_t value_bytes) {
  const std::string key = std::string(balance.owner) + "/" + std::to_string(balance.account);
  return {uid,
          Bytes::copy_of(key),
          make_value(uid, value_bytes),
          {{std::string(kBalanceHeader), Bytes::copy_of(std::to_string(balance.amount))}}};
}

std::optional<Balance> balance_of(const protocol::RecordView& record) {
  if (!record.key) return std::nullopt;
  const std::string_view key = text_of(*record.key);
  const std::size_t slash = key.rfind('/');
  if (slash == std::string_view::npos) return std::nullopt;
  Balance balance;
  balance.owner = key.substr(0, slash);
  if (!read_decimal(key.substr(slash + 1), balance.account) || balance.account < 0) {
    return std::nullopt;
  }
  for (const protocol::HeaderView& header : record.headers) {
    if (header.key != kBalanceHeader || !header.value) continue;
    if (read_decimal(text_of(*header.value), balance.amount)) return balance;
  }
  return std::nullopt;
}

}  // namespace logarium::workload
