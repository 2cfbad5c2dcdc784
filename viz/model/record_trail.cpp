#include "viz/model/record_trail.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <variant>

#include "engine/base/note_list.hpp"
#include "engine/protocol/api_key.hpp"
#include "viz/model/each_event.hpp"

namespace logarium::viz {
namespace {

// A batch leaves its producer so many events, at most, before it is in a log.
constexpr std::uint64_t kBefore = 50'000;
// So far a request is looked for behind the batch that it carries.
constexpr std::uint64_t kRequestWithin = 20'000;

bool covers(Offset base, Offset next, Offset offset) { return base <= offset && offset < next; }

// Whether a note by itself names the record.
struct Names {
  RecordRef record;

  [[nodiscard]] bool among(PartitionRef ref, Offset base, Offset next) const {
    return ref == record.partition && covers(base, next, record.offset);
  }
  bool operator()(const note::Appended& n) const { return among(n.partition, n.base, n.next); }
  bool operator()(const note::BatchRecovered& n) const {
    return among(n.partition, n.base, n.next);
  }
  bool operator()(const note::ProduceAnswered& n) const {
    return n.error == 0 && among(n.partition, n.base, n.next);
  }
  // A damaged file may hold a base whose sum with the count is no offset.
  bool operator()(const note::BatchAcked& n) const {
    return n.partition == record.partition && n.base.value() >= 0 && n.base <= record.offset &&
           record.offset - n.base < n.records;
  }
  bool operator()(const note::Delivered& n) const { return among(n.partition, n.base, n.next); }
  bool operator()(const note::Truncated& n) const { return among(n.partition, n.to, n.from); }
  template <class T>
  bool operator()(const T&) const {
    return false;
  }
};

bool written(const trace::View& view, RecordRef record) {
  const trace::PartitionView* partition = view.find(record.partition);
  if (partition == nullptr) return false;
  return std::any_of(partition->logs.begin(), partition->logs.end(),
                     [&](const trace::LogView& log) { return log.log_end > record.offset; });
}

// Whether a note is about the record in an event that is known to be.
struct Concerns {
  RecordRef record;

  bool operator()(const note::BatchSent& n) const { return n.partition == record.partition; }
  bool operator()(const note::BatchFailed& n) const { return n.partition == record.partition; }
  bool operator()(const note::BatchAcked& n) const {
    return Names{record}(n) || (n.partition == record.partition && n.base.value() < 0);
  }
  bool operator()(const note::HighWatermarkMoved& n) const {
    return n.partition == record.partition && n.high_watermark > record.offset;
  }
  bool operator()(const note::LogStartMoved& n) const {
    return n.partition == record.partition && n.start > record.offset;
  }
  template <class T>
  bool operator()(const T& n) const {
    return Names{record}(n);
  }
};

// An event before the record was first written: the last keyframe that does not have it.
Result<std::uint64_t> before_written(const RunIndex& index, RecordRef record) {
  const trace::RunSource& source = index.source();
  std::vector<std::size_t> keyframes;
  for (std::size_t chunk = 0; chunk < source.chunks(); ++chunk) {
    if (source.has_keyframe(chunk)) keyframes.push_back(chunk);
  }
  std::size_t low = 0;  // keyframes before it lack the record
  std::size_t high = keyframes.size();
  while (low < high) {
    const std::size_t middle = low + (high - low) / 2;
    const Result<trace::View> view = source.keyframe(keyframes[middle]);
    if (!view) return view.error();
    if (written(view.value(), record)) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return low == 0 ? std::uint64_t{1} : source.first_event(keyframes[low - 1]);
}

// Where a note says that a record lies; a batch that was only sent has no place yet.
struct PlaceOf {
  std::optional<RecordRef> operator()(const note::Appended& n) const {
    return RecordRef{n.partition, n.base};
  }
  std::optional<RecordRef> operator()(const note::BatchRecovered& n) const {
    return RecordRef{n.partition, n.base};
  }
  std::optional<RecordRef> operator()(const note::ProduceAnswered& n) const {
    if (n.error != 0 || n.base.value() < 0) return std::nullopt;
    return RecordRef{n.partition, n.base};
  }
  std::optional<RecordRef> operator()(const note::BatchAcked& n) const {
    if (n.base.value() < 0) return std::nullopt;
    return RecordRef{n.partition, n.base};
  }
  std::optional<RecordRef> operator()(const note::Delivered& n) const {
    return RecordRef{n.partition, n.base};
  }
  std::optional<RecordRef> operator()(const note::Truncated& n) const {
    return RecordRef{n.partition, n.to};
  }
  template <class T>
  std::optional<RecordRef> operator()(const T&) const {
    return std::nullopt;
  }
};

struct Batch {
  PartitionRef partition;
  std::uint64_t content = 0;
};

// Where a batch was written first, after an event.
Result<std::optional<RecordRef>> place_of_batch(const RunIndex& index, const Batch& batch,
                                                std::uint64_t event, std::uint64_t look_max) {
  std::optional<RecordRef> out;
  const std::uint64_t last = std::min(index.events(), event + look_max);
  const Result<> looked = each_event(index, event + 1, last, [&](const trace::Event& one) {
    for (const Note& note : one.notes) {
      const auto* appended = note.get_if<note::Appended>();
      if (appended == nullptr || appended->partition != batch.partition ||
          appended->content != batch.content) {
        continue;
      }
      out = RecordRef{batch.partition, appended->base};
      return false;
    }
    return true;
  });
  if (!looked) return looked.error();
  return out;
}

}  // namespace

// Reads what only together with other notes tells of the record; true when this one does.
struct RecordTrail::Reader {
  RecordTrail& trail;
  const trace::Event& event;

  [[nodiscard]] bool here(PartitionRef ref) const { return ref == trail.record_.partition; }
  bool of_batch(PartitionRef ref, std::uint64_t content, bool leaves) const {
    if (here(ref)) trail.batches_.push_back({event.number, event.node, content, leaves});
    return false;
  }
  // True when the border passes the record upwards.
  bool passes(std::map<std::uint32_t, bool>& by_node, PartitionRef ref, Offset border) const {
    if (!here(ref)) return false;
    bool& beyond = by_node[event.node];
    const bool was = beyond;
    beyond = border > trail.record_.offset;
    return beyond && !was;
  }

  bool operator()(const note::BatchSent& n) const { return of_batch(n.partition, n.content, true); }
  bool operator()(const note::BatchFailed& n) const {
    return of_batch(n.partition, n.content, false);
  }
  bool operator()(const note::BatchAcked& n) const {
    return n.base.value() < 0 && of_batch(n.partition, n.content, false);
  }
  bool operator()(const note::Appended& n) const {
    if (!here(n.partition) || !covers(n.base, n.next, trail.record_.offset)) return false;
    trail.contents_.insert(n.content);
    if (n.role == note::Role::kLeader) trail.writes_.push_back({event.number, event.node});
    return true;
  }
  bool operator()(const note::HighWatermarkMoved& n) const {
    return passes(trail.committed_, n.partition, n.high_watermark);
  }
  bool operator()(const note::LogStartMoved& n) const {
    return passes(trail.removed_, n.partition, n.start);
  }
  // After a restart it may know less, or the same again: nothing happened to the record.
  bool operator()(const note::ReplicaOpened& n) const {
    static_cast<void>(passes(trail.committed_, n.partition, n.high_watermark));
    static_cast<void>(passes(trail.removed_, n.partition, n.log_start));
    return false;
  }
  template <class T>
  bool operator()(const T&) const {
    return false;
  }
};

Result<> RecordTrail::look(const RunIndex& index, std::uint64_t look_max) {
  if (from_ == 0) {
    from_ = 1;
    if (index.events() > look_max) {
      const Result<std::uint64_t> before = before_written(index, record_);
      if (!before) return before.error();
      const std::uint64_t room = std::min(kBefore, look_max / 4);
      from_ = before.value() > room ? before.value() - room : 1;
    }
    to_ = from_ - 1;
  }
  const std::uint64_t last = std::min(index.events(), from_ + look_max - 1);
  const Result<> looked = each_event(index, to_ + 1, last, [this](const trace::Event& event) {
    bool about = false;
    for (const Note& note : event.notes) about = visit_note(Reader{*this, event}, note) || about;
    if (about || tells_of(event, record_)) found_.insert(event.number);
    return true;
  });
  if (!looked) return looked;
  to_ = std::max(to_, last);
  for (const OfBatch& one : batches_) {
    if (contents_.contains(one.content)) found_.insert(one.event);
  }
  find_truncations(index);
  if (const Result<> done = find_requests(index); !done) return done;
  events_.assign(found_.begin(), found_.end());
  return Ok{};
}

// They are known of the whole run.
void RecordTrail::find_truncations(const RunIndex& index) {
  for (const trace::Event& event : index.summary().highlights) {
    if (tells_of(event, record_)) found_.insert(event.number);
  }
}

// The request that carries the batch says nothing of it. It was sent with the batch; or later, when
// the producer had to connect first: then it is the only one that came before the leader wrote.
Result<> RecordTrail::find_requests(const RunIndex& index) {
  for (const OfBatch& batch : batches_) {
    if (!batch.leaves || !contents_.contains(batch.content)) continue;
    const auto write = std::find_if(writes_.begin(), writes_.end(),
                                    [&](const Write& one) { return one.event > batch.event; });
    std::uint64_t last = std::min(index.events(), batch.event + kRequestWithin);
    if (write != writes_.end()) last = std::min(last, write->event);
    std::vector<std::uint64_t> requests;
    const Result<> looked = each_event(index, batch.event + 1, last, [&](const trace::Event& one) {
      const trace::InputRecord& input = one.input;
      const bool from_producer =
          input.kind == trace::InputKind::kReceived && input.sender == batch.node &&
          input.direction == Message::Direction::kRequest &&
          input.api_key == static_cast<std::int16_t>(protocol::ApiKey::kProduce);
      if (!from_producer || input.sent < batch.event) return true;
      const bool its_own = input.sent == batch.event;
      if (its_own) requests.clear();
      if (its_own || (write != writes_.end() && one.node == write->node)) {
        requests.push_back(one.number);
      }
      return !its_own;
    });
    if (!looked) return looked;
    if (requests.size() == 1) found_.insert(requests.front());
  }
  return Ok{};
}

bool tells_of(const trace::Event& event, RecordRef record) {
  return std::any_of(event.notes.begin(), event.notes.end(),
                     [&](const Note& note) { return visit_note(Names{record}, note); });
}

std::vector<Note> notes_about(const trace::Event& event, const std::vector<RecordRef>& records) {
  std::vector<Note> out;
  std::copy_if(event.notes.begin(), event.notes.end(), std::back_inserter(out),
               [&](const Note& note) {
                 return std::any_of(records.begin(), records.end(), [&](const RecordRef& record) {
                   return visit_note(Concerns{record}, note);
                 });
               });
  return out;
}

Result<std::optional<RecordRef>> record_of(const RunIndex& index, std::uint64_t event,
                                           std::optional<PartitionRef> partition,
                                           std::uint64_t look_max) {
  if (event == 0 || event > index.events()) return std::optional<RecordRef>();
  const Result<trace::Event> one = index.event(event);
  if (!one) return one.error();
  std::optional<RecordRef> best;
  std::optional<Batch> sent;
  const auto better = [&](PartitionRef now, PartitionRef before) {
    if (partition && (now == *partition) != (before == *partition)) return now == *partition;
    return before == kMetadataPartition && now != kMetadataPartition;
  };
  for (const Note& note : one.value().notes) {
    const std::optional<RecordRef> place = visit_note(PlaceOf{}, note);
    if (place && (!best || better(place->partition, best->partition))) best = place;
    const auto* leaves = note.get_if<note::BatchSent>();
    if (leaves != nullptr && (!sent || better(leaves->partition, sent->partition))) {
      sent = Batch{leaves->partition, leaves->content};
    }
  }
  if (best || !sent) return best;
  return place_of_batch(index, *sent, event, look_max);
}

std::string filter_of(RecordRef record, const Labels& labels) {
  return fmt::format("record={}/{}", labels.partition(record.partition), record.offset.value());
}

Result<Filter> follow_records(const Filter& filter, const RunIndex& index, Trails& trails) {
  const std::vector<RecordRef> wanted = filter.records();
  std::erase_if(trails, [&](const auto& one) {
    return std::find(wanted.begin(), wanted.end(), one.first) == wanted.end();
  });
  FoundEvents found;
  for (const RecordRef& record : wanted) {
    RecordTrail& trail = trails.try_emplace(record, record).first->second;
    if (const Result<> looked = trail.look(index); !looked) return looked.error();
    found[record] = {trail.events(), trail.from(), trail.to()};
  }
  return wanted.empty() ? filter : filter.with(found);
}

}  // namespace logarium::viz
