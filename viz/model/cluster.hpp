#pragma once
// Cluster panel: every server as a box with what it is doing, the metadata quorum or the ZooKeeper
// ensemble, and where faults lie between them.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "viz/model/felt.hpp"
#include "viz/model/flight.hpp"
#include "viz/model/labels.hpp"
#include "viz/model/link_marks.hpp"

namespace logarium::viz {

// What a server is, as its box shows it by colour, border and glyph.
enum class ServerState : std::uint8_t {
  kWell,      // runs, and brokers are unfenced
  kStarting,  // runs, not yet registered, or its logs are being read
  kFenced,    // runs, but the controller does not count on it
  kStopping,  // in controlled shutdown
  kPaused,    // its process exists, and does nothing
  kDown,      // its process does not run
};

// A replica on a broker.
enum class ReplicaMark : std::uint8_t { kLeads, kFollows, kOutOfSync };

struct ReplicaSquare {
  PartitionRef partition;
  ReplicaMark mark = ReplicaMark::kFollows;
};

struct ServerBox {
  std::uint32_t node = 0;
  std::string title;  // "b2", "b2 controller"
  std::string rack;   // "rack a"; may be empty
  ServerState state = ServerState::kWell;
  std::string doing;  // "leader of 4", "fenced: no heartbeat", "down"
  bool broker = false;
  bool controls = false;  // the active controller
  bool zombie = false;    // in ZooKeeper mode: a deposed controller that does not know it
  std::vector<ReplicaSquare> replicas;  // by partition
  int recovering = -1;                  // percent of its logs read while it starts; -1: no matter
  std::vector<LinkMark> marks;          // what faults do to its links
  std::string about;                    // "broker 2: leader of 4; cut off from all"
};

// A member of the metadata quorum, or of the ZooKeeper ensemble.
struct VoterLine {
  std::uint32_t node = 0;
  std::string name;
  std::string role;  // "leader", "follower", "candidate", ..., "down"
  bool leads = false;
  std::int32_t epoch = 0;
  Offset log_end, high_watermark;  // of its metadata log
  std::int64_t behind = 0;         // records that the leader has and it lacks
  std::string voted;               // whom it last voted for, and in which epoch: "c1002 in 4"
  std::string fetched;             // "12 ms ago": when it last asked the leader for records
  std::string zxid;   // of a ZooKeeper server that has read its disk: the last one applied
  std::string about;  // all of it in words
};

// A message that is under way.
struct MessageDot {
  std::uint32_t from = 0, to = 0;
  float fraction = 0;  // of its way, 0 to 1
  bool response = false;
  bool lost = false;       // it will not arrive
  std::uint64_t sent = 0;  // event
  std::string text;        // "Fetch request b4 -> b2"
};

struct ClusterModel {
  std::string headline;  // "3 of 3 brokers serve, 1 fault, controller c1002 (epoch 3)"
  // "3 of 3 serve; writes unavailable: 2 of 12 partitions": for narrow panels; empty: the beginning
  // will do.
  std::string brief_headline;
  std::vector<ServerBox> servers;  // brokers first
  bool zookeeper = false;          // the voters are ZooKeeper servers
  std::vector<VoterLine> voters;
  std::vector<HarmedLink> links;
  std::vector<MessageDot> messages;  // in order of sending
  std::vector<std::string> faults;   // that go on: "network partition b1 <-> b2,b3"
  // The same in fewer names: "network partition b1 <-> all".
  std::vector<std::string> brief_faults;
};

// `under_way`: messages on their way at that instant. What clients felt stands in the headline.
[[nodiscard]] ClusterModel make_cluster(const trace::View& view, const Labels& labels,
                                        const std::vector<Flight>& under_way = {},
                                        const Felt& felt = {});
// "controller b2 (epoch 3)", or "no active controller".
[[nodiscard]] std::string controller_text(const trace::View& view, const Labels& labels);
// The model as text, a line per server, voter, link and fault.
[[nodiscard]] std::string dump(const ClusterModel& model);

}  // namespace logarium::viz
