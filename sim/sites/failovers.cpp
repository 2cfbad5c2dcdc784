#include "sim/sites/failovers.hpp"

#include <fmt/format.h>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"

namespace logarium::sites {

Failovers::Failovers(const scenario::SitesPlan& plan, SiteList& sites, const MirrorList& mirrors)
    : plan_(plan), sites_(sites), mirrors_(mirrors) {
  for (const scenario::Traveller& traveller : plan.layout.travellers)
    places_.push_back({traveller.home});
}

const scenario::Client& Failovers::client_of(std::size_t traveller) const {
  const scenario::Traveller& one = plan_.layout.travellers[traveller];
  return plan_.sites[one.home]->model.clients[one.entries.at(one.home)];
}

std::vector<world::NodeIndex> Failovers::nodes_of(std::size_t traveller, std::size_t site) const {
  std::vector<world::NodeIndex> nodes =
      sites_[site].nodes_of(plan_.layout.travellers[traveller].entries.at(site));
  // Those beyond its count wait for a "join".
  nodes.resize(static_cast<std::size_t>(client_of(traveller).count.value()));
  return nodes;
}

bool Failovers::apply(const scenario::SiteFault& fault) {
  const std::size_t from = plan_.model.index_of(fault.from), to = plan_.model.index_of(fault.to);
  const std::size_t first = moves_.size();
  for (std::size_t i = 0; i < places_.size(); ++i) {
    if (places_[i].site != from || !scenario::moves(fault, client_of(i))) continue;
    moves_.push_back({i, from, to, sites_[from].agenda().now()});
    places_[i] = {to, moves_.size(), true};
    leave(moves_.back());
  }
  for (std::size_t i = first; i < moves_.size(); ++i) {
    const Move move = moves_[i];
    const bool translates = fault.offsets == scenario::SiteFault::Offsets::kCheckpoints &&
                            !client_of(move.traveller).group.empty();
    const Offsets offsets = translates ? checkpoints_for(move) : Offsets{};
    if (translates && offsets.empty())
      remark(move,
             "has no checkpoint, so it continues at its own offsets there, or as auto.offset.reset "
             "says");
    if (!translates && !client_of(move.traveller).group.empty()) remark_if_without_offsets(move);
    if (was_changed(move))
      remark(move,
             "has the members and topics of the file there, without what join, leave or subscribe "
             "had changed");
    give_offsets(move, i + 1, offsets);
  }
  return moves_.size() > first;
}

void Failovers::remark_if_without_offsets(const Move& move) {
  Site& site = sites_[move.to];
  fetch_offsets(site.line(site.run().driver().roster().admin), client_of(move.traveller).group,
                [=, this](const std::optional<Offsets>& offsets) {
                  if (offsets && offsets->empty())
                    remark(move, "has no committed offsets there, so auto.offset.reset decides");
                });
}

void Failovers::leave(const Move& move) {
  Site& site = sites_[move.from];
  const bool produces = client_of(move.traveller).group.empty();
  for (const world::NodeIndex node :
       site.nodes_of(plan_.layout.travellers[move.traveller].entries.at(move.from))) {
    Line& line = site.line(node);
    line.clear();
    // The end of a fault may start it again.
    line.on_change = [&site, &line, produces] {
      if (produces && line.is_up())
        site.world().instruct(line.node(), {.topics = {}, .send_for = Duration{}});
      site.run().driver().send_away(site.world(), line.node());
    };
    line.on_change();
  }
}

bool Failovers::was_changed(const Move& move) const {
  const Site& site = sites_[move.from];
  const std::vector<world::NodeIndex> nodes =
      site.nodes_of(plan_.layout.travellers[move.traveller].entries.at(move.from));
  return std::ranges::any_of(site.run().driver().realised(), [&](const scenario::Realised& one) {
    const scenario::Action& action = site.run().plan().model.faults[one.fault].action;
    return action.descriptor().layer == scenario::Descriptor::Layer::kMember && !one.lasted &&
           std::ranges::find_first_of(one.nodes, nodes) != one.nodes.end();
  });
}

void Failovers::arrive(const Move& move) {
  Site& site = sites_[move.to];
  Place& place = places_[move.traveller];
  place.arriving = false;
  place.early = client_of(move.traveller).start.duration() > site.agenda().now();
  if (place.early) {
    return site.agenda().at(client_of(move.traveller).start.duration(),
                            [this, move, number = place.move] {
                              if (places_[move.traveller].move == number) arrive(move);
                            });
  }
  const bool produces = client_of(move.traveller).group.empty();
  for (const world::NodeIndex node : nodes_of(move.traveller, move.to)) {
    Line& line = site.line(node);
    // Its old process may still be shutting down, and must not send again.
    line.on_change = [this, &site, &line, produces, old = site.world().incarnation(node)] {
      if (!produces || site.world().incarnation(line.node()) == old) return;
      site.world().instruct(
          line.node(), {.topics = {}, .send_for = std::max(plan_.chaos - site.now(), Duration{})});
    };
    site.run().driver().bring_back(site.world(), node);
  }
}

Offsets Failovers::checkpoints_for(const Move& move) const {
  for (const Mirror& mirror : mirrors_) {
    if (&mirror.worker().source == &sites_[move.from] &&
        &mirror.worker().target == &sites_[move.to])
      return mirror.checkpoints().translated(client_of(move.traveller).group);
  }
  return {};
}

bool Failovers::has_members(const Site& site, const std::string& group) const {
  const scenario::Situation situation = site.run().driver().situation();
  return std::ranges::any_of(situation.roster.members.at(group),
                             [&](world::NodeIndex node) { return !situation.away.contains(node); });
}

void Failovers::give_offsets(const Move& move, std::size_t number, const Offsets& offsets) {
  Site& site = sites_[move.to];
  const std::string& group = client_of(move.traveller).group;
  Line& admin = site.line(site.run().driver().roster().admin);
  raise_offsets(admin, group, offsets, [=, this, &site](client::ErrorCode error) {
    if (places_[move.traveller].move != number) return;
    const bool active = error == client::ErrorCode::kUnknownMemberId && has_members(site, group);
    if (active) remark(move, "is active there, so its checkpoints were not committed");
    if (active || error == client::ErrorCode::kNone) return arrive(move);
    site.agenda().after(seconds(1), [=, this] { give_offsets(move, number, offsets); });
  });
}

void Failovers::remark(const Move& move, const std::string& text) {
  std::string line =
      fmt::format("{} moved to {} at {} s and {}", printable(client_of(move.traveller).group),
                  sites_[move.to].name(), in_seconds(move.at, 1), text);
  if (std::ranges::count(remarks_, line) == 0) remarks_.push_back(std::move(line));
}

std::string Failovers::missing() const {
  for (std::size_t i = 0; i < places_.size(); ++i) {
    if (places_[i].early && !client_of(i).group.empty()) {
      return fmt::format("{} has not started at {} yet", printable(client_of(i).group),
                         sites_[places_[i].site].name());
    }
    if (!places_[i].arriving) continue;
    return fmt::format("the offsets of {} cannot be committed at {}", printable(client_of(i).group),
                       sites_[places_[i].site].name());
  }
  return {};
}

}  // namespace logarium::sites
