#include "viz/app/feed_session.hpp"

#include <poll.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>

#include "sim/playback/feed.hpp"
#include "sim/playback/run_gatherer.hpp"

namespace logarium::viz {
namespace {

using Clock = std::chrono::steady_clock;

constexpr auto kPublishFeedEvery = std::chrono::milliseconds(100);

// What the reading thread has published; never changed afterwards.
struct PublishedFeed {
  trace::RunGatherer::Published run;
  std::string trouble;
  bool over = false;
};

// What both threads touch, under one mutex.
struct SharedFeed {
  std::mutex mutex;
  std::condition_variable published_more;
  bool stop = false;
  std::shared_ptr<const PublishedFeed> published;  // null: the beginning has not been said yet
  std::string failure;                             // why there will be none
};

// The reading thread: what it gathers belongs to it alone.
class FeedGatherer {
 public:
  FeedGatherer(SharedFeed& shared, int descriptor) : shared_(shared), descriptor_(descriptor) {}

  void operator()() {
    while (!stopped()) {
      const bool open = read_more();
      Result<> taken = take_items();
      if (!taken) {
        trouble_ = taken.error().message;
      }
      const bool over = !open || !taken;
      if (over || (changed_ && Clock::now() - last_ >= kPublishFeedEvery)) publish(over);
      if (over) return;
    }
  }

 private:
  bool stopped() {
    const std::lock_guard lock(shared_.mutex);
    return shared_.stop;
  }

  // Waits a little for bytes. False: there will be none.
  bool read_more() {
    pollfd waits{descriptor_, POLLIN, 0};
    if (::poll(&waits, 1, static_cast<int>(kPublishFeedEvery.count())) <= 0) return true;
    const ssize_t count = ::read(descriptor_, buffer_.data(), buffer_.size());
    if (count > 0) reader_.add(ByteView(buffer_).first(static_cast<std::size_t>(count)));
    return count > 0 || (count < 0 && errno == EINTR);
  }

  Result<> take_items() {
    for (;;) {
      Result<std::optional<trace::FeedItem>> item = reader_.next();
      if (!item) return item.error();
      if (!item.value()) return Ok{};
      std::visit([this](auto& one) { take(one); }, *item.value());
      changed_ = true;
    }
  }
  void take(trace::FeedHead& head) {
    info_.scenario_name = std::move(head.name);
    info_.from_answers = head.from_answers;
  }
  void take(trace::NodeInfo& node) {
    gatherer_.add_node(node);
    info_.nodes.push_back(std::move(node));
  }
  void take(trace::FeedTopic& topic) { info_.topics[topic.id] = std::move(topic.name); }
  void take(trace::FeedTransactionalId& id) {
    info_.transactional_ids.push_back(std::move(id.name));
  }
  void take(trace::FeedGroup& group) { info_.groups.push_back(std::move(group.name)); }
  void take(std::vector<trace::Event>& events) {
    for (trace::Event& event : events) gatherer_.add(std::move(event));
  }
  void take(trace::FeedTrouble& trouble) { trouble_ = std::move(trouble.text); }
  void take(const trace::FeedTime& time) { gatherer_.pass(time.time); }
  void take(const trace::FeedWhole&) {
    whole_ = true;
    last_ = {};
  }

  void publish(bool over) {
    changed_ = false;
    last_ = Clock::now();
    std::shared_ptr<PublishedFeed> out;
    if (whole_) {
      out = std::make_shared<PublishedFeed>();
      out->run = gatherer_.publish(info_);
      out->trouble = trouble_;
      out->over = over;
    }
    const std::lock_guard lock(shared_.mutex);
    if (out != nullptr) shared_.published = std::move(out);
    if (over && !whole_) {
      shared_.failure = trouble_.empty() ? "the run ended before it began" : trouble_;
    }
    shared_.published_more.notify_all();
  }

  SharedFeed& shared_;
  int descriptor_;
  std::array<std::byte, 1 << 16> buffer_{};
  trace::FeedReader reader_;
  trace::RunGatherer gatherer_;
  trace::RunInfo info_;
  std::string trouble_;
  bool whole_ = false;
  bool changed_ = false;
  Clock::time_point last_;
};

class FeedSession final : public Session {
 public:
  explicit FeedSession(int descriptor) : descriptor_(descriptor) {
    thread_ = std::thread([this] {
      auto gatherer = std::make_unique<FeedGatherer>(shared_, descriptor_);
      (*gatherer)();
    });
  }
  FeedSession(const FeedSession&) = delete;
  FeedSession& operator=(const FeedSession&) = delete;
  ~FeedSession() override {
    {
      const std::lock_guard lock(shared_.mutex);
      shared_.stop = true;
    }
    thread_.join();
    ::close(descriptor_);
  }

  Result<> begin() {
    {
      std::unique_lock lock(shared_.mutex);
      shared_.published_more.wait(
          lock, [this] { return shared_.published != nullptr || !shared_.failure.empty(); });
      if (shared_.published == nullptr) return Error{shared_.failure};
    }
    refresh();
    return index_ == nullptr ? Result<>(Error{trouble_}) : Result<>(Ok{});
  }

  [[nodiscard]] std::shared_ptr<const RunIndex> index() const override { return index_; }
  bool refresh() override {
    std::shared_ptr<const PublishedFeed> now;
    {
      const std::lock_guard lock(shared_.mutex);
      now = shared_.published;
    }
    if (now == nullptr || now == shown_) return false;
    Result<std::unique_ptr<RunIndex>> made = RunIndex::make(now->run.source, now->run.summary);
    shown_ = std::move(now);
    trouble_ = made ? shown_->trouble : made.error().message;
    if (!made) return false;
    index_ = std::move(made.value());
    return true;
  }
  void wait_event(std::uint64_t event, Duration at_most) override {
    std::unique_lock lock(shared_.mutex);
    shared_.published_more.wait_for(lock, std::chrono::nanoseconds(at_most.ns), [&] {
      return shared_.published->over || shared_.published->run.source->info().events >= event;
    });
  }
  [[nodiscard]] bool over() const override { return shown_ != nullptr && shown_->over; }
  [[nodiscard]] bool live() const override { return true; }
  [[nodiscard]] bool judged() const override { return false; }
  [[nodiscard]] bool makes_on_demand() const override { return false; }
  [[nodiscard]] std::string trouble() const override { return trouble_; }
  [[nodiscard]] const std::string& scenario_path() const override { return nowhere_; }
  [[nodiscard]] const std::string& run_path() const override { return nowhere_; }

 private:
  int descriptor_;
  SharedFeed shared_;
  std::string nowhere_;
  std::string trouble_;
  std::shared_ptr<const PublishedFeed> shown_;
  std::shared_ptr<const RunIndex> index_;
  std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<Session>> open_feed(int descriptor) {
  auto session = std::make_unique<FeedSession>(descriptor);
  if (const Result<> begun = session->begin(); !begun) return begun.error();
  return std::unique_ptr<Session>(std::move(session));
}

}  // namespace logarium::viz
