// An order service: `shop mended|careless COUNT` places so many orders at $KAFKA_BOOTSTRAP_SERVERS.
// The mended one leaves retries to the idempotent producer, which stores a record once.
#include <librdkafka/rdkafkacpp.h>

#include <cstdlib>
#include <iostream>
#include <map>
#include <memory>
#include <string>

namespace {

using Settings = std::map<std::string, std::string>;

// The exit codes 1 and 2 are those of the lab's verdict.
[[noreturn]] void fail(const std::string& why) {
  std::cerr << why << '\n';
  std::exit(3);
}

class Shop : private RdKafka::DeliveryReportCb {
 public:
  explicit Shop(const Settings& settings) {
    const std::unique_ptr<RdKafka::Conf> config(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
    std::string error;
    for (const auto& [name, value] : settings) {
      if (config->set(name, value, error) != RdKafka::Conf::CONF_OK) {
        fail(error);
      }
    }
    config->set("dr_cb", static_cast<RdKafka::DeliveryReportCb*>(this), error);
    producer_.reset(RdKafka::Producer::create(config.get(), error));
    if (!producer_) {
      fail(error);
    }
  }

  // True when the order is stored. After false it may be stored or not.
  bool place(const std::string& order) {
    std::string value = "one teapot";
    stored_ = false;
    producer_->produce("orders", RdKafka::Topic::PARTITION_UA, RdKafka::Producer::RK_MSG_COPY,
                       value.data(), value.size(), order.data(), order.size(), 0, nullptr);
    producer_->flush(-1);
    return stored_;
  }

 private:
  void dr_cb(RdKafka::Message& message) override {
    stored_ = message.err() == RdKafka::ERR_NO_ERROR;
  }

  bool stored_ = false;
  std::unique_ptr<RdKafka::Producer> producer_;
};

}  // namespace

int main(int argc, char** argv) {
  const char* bootstrap = std::getenv("KAFKA_BOOTSTRAP_SERVERS");
  if (argc != 3 || bootstrap == nullptr) {
    fail("usage: KAFKA_BOOTSTRAP_SERVERS=HOST:PORT shop mended|careless COUNT");
  }
  const bool careless = std::string(argv[1]) == "careless";
  Settings settings = {{"bootstrap.servers", bootstrap}, {"client.id", "shop"}};
  if (careless) {
    settings["retries"] = "0";
  } else {
    settings["enable.idempotence"] = "true";
  }
  Shop shop(settings);
  for (int number = 1; number <= std::stoi(argv[2]); ++number) {
    const std::string order = "order-" + std::to_string(number);
    bool stored = shop.place(order);
    if (!stored && careless) {
      // The bug: it takes an error for "not stored", and sends again itself.
      stored = shop.place(order);
    }
    if (!stored) {
      fail(order + " has failed");
    }
  }
}
