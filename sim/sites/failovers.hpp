#pragma once
// Failovers: a client that moves shuts down at one site, and its standby starts at the other. A
// group first gets the offsets of the mirror's checkpoints there.

#include <deque>
#include <string>
#include <vector>

#include "sim/sites/mirror.hpp"

namespace logarium::sites {

using MirrorList = std::deque<Mirror>;

class Failovers {
 public:
  struct Move {
    std::size_t traveller = 0, from = 0, to = 0;
    Duration at;
  };

  Failovers(const scenario::SitesPlan& plan, SiteList& sites, const MirrorList& mirrors);
  // False when no client that it names is at its `from`.
  bool apply(const scenario::SiteFault& fault);

  // Which group still waits for its offsets or its start; empty when none does.
  [[nodiscard]] std::string missing() const;
  [[nodiscard]] const std::vector<Move>& moves() const { return moves_; }
  [[nodiscard]] const std::vector<std::string>& remarks() const { return remarks_; }
  [[nodiscard]] const scenario::Client& client_of(std::size_t traveller) const;
  [[nodiscard]] std::vector<world::NodeIndex> nodes_of(std::size_t traveller,
                                                       std::size_t site) const;

 private:
  struct Place {
    std::size_t site = 0;
    std::size_t move = 0;  // its last one, from 1
    bool arriving = false;
    bool early = false;  // it has arrived before its start
  };
  void remark_if_without_offsets(const Move& move);
  void leave(const Move& move);
  // Whether a fault has changed its group at the site that it leaves.
  [[nodiscard]] bool was_changed(const Move& move) const;
  void arrive(const Move& move);
  void give_offsets(const Move& move, std::size_t number, const Offsets& offsets);
  [[nodiscard]] Offsets checkpoints_for(const Move& move) const;
  [[nodiscard]] bool has_members(const Site& site, const std::string& group) const;
  void remark(const Move& move, const std::string& text);

  const scenario::SitesPlan& plan_;
  SiteList& sites_;
  const MirrorList& mirrors_;
  std::vector<Place> places_;  // by traveller
  std::vector<Move> moves_;
  std::vector<std::string> remarks_;
};

}  // namespace logarium::sites
