#pragma once
// Disk: the file operations of one node in order, without letting the loop wait for the device.
// What the page cache answers is performed at once; syncs and removals run on a thread of the
// disk's own, one after the other. Meanwhile IoOrder lets appends and reads go on.
//
// One owner: the loop's thread. The thread of the disk touches descriptors and paths only.

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "engine/base/io_order.hpp"
#include "engine/live/files.hpp"

namespace logarium::live {

class Disk {
 public:
  // `wake` is called from the disk's thread whenever collect() has something to do.
  Disk(std::string directory, Durability durability, std::function<void()> wake);
  // Waits for what runs; what has not begun is dropped, as when a process dies.
  ~Disk();
  Disk(const Disk&) = delete;
  Disk& operator=(const Disk&) = delete;

  void submit(FileOp op);
  // Takes over what the thread has finished and starts what waited for it.
  void collect();
  // The next answer; false when there is none. Answers come in the order in which the operations
  // ended.
  [[nodiscard]] bool take(IoDone& done);
  // Operations that have no answer yet.
  [[nodiscard]] std::size_t pending() const { return order_.size(); }
  // What the operating system said about the latest failure, once; empty when nothing failed.
  [[nodiscard]] std::string take_error() { return std::exchange(error_, {}); }

 private:
  struct Job {
    IoId id;
    Files::Lasting lasting;
  };
  struct Finished {
    IoId id;
    IoStatus status = IoStatus::kOk;
    std::string error;
  };

  // Performs it, or hands it to the thread; true when it is answered already.
  bool begin(const FileOp& op);
  void answer(const FileOp& op, IoStatus status);
  void begin_ready();
  void work();

  Durability durability_;
  std::function<void()> wake_;
  Files files_;
  IoOrder order_;
  std::deque<IoDone> done_;
  std::string error_;

  std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  std::deque<Job> jobs_;
  std::vector<Finished> finished_;
  bool stopping_ = false;
  std::thread thread_;  // started with the first job
};

}  // namespace logarium::live
