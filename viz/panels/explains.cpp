#include "viz/panels/explains.hpp"

#include <array>

namespace logarium::viz {
namespace {

constexpr std::array<std::string_view, kPanels> kExplanations{
    // cluster
    "Every server and what it does. Squares are replicas: filled leads, outlined follows, "
    "crossed is out of sync, underlined belongs to the shown partition. Lines run from "
    "followers to the leader of that partition; dots are requests under way, hollow ones "
    "responses. In small tiles a line below stands for the shown partition (thick: leads), one at "
    "the right for faults of links.",
    // replicas
    "The partition's log on every replica, by offset; number and colour are the leader epoch."
    " Solid: committed (below the high watermark, the white flag). Outlined: not yet. "
    "Hatched: the leader has something else there, so it will be truncated. The line below: "
    "what is on disk (fsync); the rest a power failure would take. A click on a record tells who "
    "has it, and follow what became of it. Brackets are transactions, from the first record to the "
    "marker; the orange flag is the last stable offset. Striped: cleaned by compaction.",
    // topics
    "Every partition, those in trouble first. A click shows its replicas. In sync 2 of 3: one"
    " replica is not waited for.",
    // timeline
    "What went on when, a lane per server and client; the line on top is the whole run. A bar "
    "stands for many events: it is as high as they are dense (by square roots), and its colour "
    "and shape are those of the most telling one. Lines between lanes are requests and responses; "
    "what has "
    "not happened yet is dim. Drag the ruler to move the instant, wheel to zoom, right drag to "
    "pan, middle drag to zoom to a part, Ctrl and drag to mark a range; wheel over the names "
    "for more lanes. A lane txn has the transactions of one id: green committed, pink and low "
    "aborted, orange not decided; hatched while the markers are written. A thick line is a request "
    "that arrived after the end of its transaction.",
    // events
    "What happened, one line per event. The marked line led to the instant that is shown. "
    "Type a filter with /: kind=ELECT part=orders-0 broker=2 t>+12.4 \"text\" & | !",
    // violations
    "Which property was violated, and how it came about. Click an event to go there; v: next "
    "violation, y: copy the command.",
    // metrics
    "Numbers under the names of Kafka's metrics. At the bookmark (m), now, and what changed; "
    "with a range (r) at its start and end, and rates within it. Below, least and greatest "
    "value per pixel over the timeline's window.",
    // groups
    "Who of a consumer group has which partition: a row per member, a column per partition."
    " Filled: it has it; !: it has it and stands still; -: it is giving it up; +: it will get it; "
    "hatched: the group has put it out, and it does not know that. Below: partitions that nobody "
    "reads, the lag from the committed offset to the end, and the group's generations over the "
    "whole run, rebalances hatched. A click on a partition tells why nobody read it.",
};

}  // namespace

std::string_view explains(PanelId panel) { return kExplanations[static_cast<std::size_t>(panel)]; }

}  // namespace logarium::viz
