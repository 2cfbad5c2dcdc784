#include "engine/live/disk.hpp"

#include <utility>

namespace logarium::live {

Disk::Disk(std::string directory, Durability durability, std::function<void()> wake)
    : durability_(durability), wake_(std::move(wake)), files_(std::move(directory), durability) {}

Disk::~Disk() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    stopping_ = true;
    jobs_.clear();
  }
  changed_.notify_one();
  thread_.join();
}

void Disk::submit(FileOp op) {
  const bool admitted = order_.admits(op);
  if (admitted && begin(op)) return;
  order_.add(std::move(op));
  if (admitted) order_.begin_next();
}

bool Disk::begin(const FileOp& op) {
  // A new log removes what lies at its path, which is mostly nothing: no work for the thread.
  if (op.kind == FileOpKind::kRemove && files_.missing(op.path)) {
    answer(op, IoStatus::kNotFound);
    return true;
  }
  if (!Files::lasting(op.kind)) {
    IoDone done;
    done.id = op.id;
    done.cookie = op.cookie;
    done.kind = op.kind;
    files_.perform(op, done);
    if (done.status != IoStatus::kOk) error_ = files_.last_error();
    done_.push_back(std::move(done));
    return true;
  }
  if (durability_ == Durability::kPageCache && op.kind != FileOpKind::kRemove) {
    answer(op, IoStatus::kOk);
    return true;
  }
  if (!thread_.joinable()) thread_ = std::thread([this] { work(); });
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    jobs_.insert(op.after ? jobs_.end() : jobs_.begin(), {op.id, files_.prepare(op)});
  }
  changed_.notify_one();
  return false;
}

void Disk::answer(const FileOp& op, IoStatus status) {
  IoDone done;
  done.id = op.id;
  done.cookie = op.cookie;
  done.kind = op.kind;
  done.status = status;
  done_.push_back(std::move(done));
}

void Disk::collect() {
  std::vector<Finished> finished;
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    finished.swap(finished_);
  }
  for (Finished& job : finished) {
    const FileOp op = order_.end(job.id);
    if (!job.error.empty()) error_ = std::move(job.error);
    if (job.status != IoStatus::kOk && op.kind == FileOpKind::kSync) files_.spoil(op.file);
    answer(op, job.status);
  }
  begin_ready();
}

void Disk::begin_ready() {
  while (const FileOp* op = order_.next()) {
    order_.begin_next();
    if (begin(*op)) order_.end(op->id);
  }
}

bool Disk::take(IoDone& done) {
  if (done_.empty()) return false;
  done = std::move(done_.front());
  done_.pop_front();
  return true;
}

void Disk::work() {
  std::unique_lock<std::mutex> lock(mutex_);
  while (true) {
    changed_.wait(lock, [this] { return stopping_ || !jobs_.empty(); });
    if (stopping_) return;
    const Job job = std::move(jobs_.front());
    jobs_.pop_front();
    lock.unlock();
    Finished finished{job.id, IoStatus::kOk, {}};
    finished.status = Files::perform(job.lasting, finished.error);
    lock.lock();
    finished_.push_back(std::move(finished));
    const bool first = finished_.size() == 1;
    lock.unlock();
    if (first) wake_();
    lock.lock();
  }
}

}  // namespace logarium::live
