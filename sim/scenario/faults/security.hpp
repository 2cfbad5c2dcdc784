#pragma once
// Faults of credentials, ACLs and TLS.

#include <string>

#include "engine/base/note_security.hpp"
#include "sim/scenario/faults/admin.hpp"

namespace logarium::world {
struct EventView;
}

namespace logarium::scenario {
class Watch;
}

namespace logarium::scenario::faults {

struct RevokeCredentials final : Described<RevokeCredentials, AdminFault> {
  static constexpr auto kDescriptor =
      Descriptor("revoke credentials", "user",
                 "Deletes a user's SCRAM credentials; open connections last until they must "
                 "re-authenticate.",
                 {Layer::kAdmin, Span::kLasting, Harm::kNone, Fires::kWhenInjected});
  std::string user;

  void fields(Visitor& v) override {
    v.text({"user", "The user.", Need::kRequired}, user, TextKind::kFree);
  }
  void validate(const Validation& check) const override;
  [[nodiscard]] bool already_done(protocol::ErrorCode error) const override {
    return error == protocol::ErrorCode::kResourceNotFound;
  }
  [[nodiscard]] bool heals() const override { return true; }
  [[nodiscard]] std::optional<Idle> without_denials() const override { return Idle::kNoLogin; }
  [[nodiscard]] bool may_cause(const Note& denial, const std::string& denied) const override {
    return denial.is<note::AuthenticationFailed>() && (denied.empty() || user == denied);
  }
  bool apply(Injection& in) const override;
  void undo(Injection& in) const override;
};

struct AclChange : AdminFault {
  AclEntry acl;

  void fields(Visitor& v) override { acl.fields(v); }
  // `present`: whether the cluster must have these ACLs at the start.
  void check_against_start(const Validation& check, bool present) const;
  [[nodiscard]] virtual bool adds() const = 0;
  [[nodiscard]] bool heals() const final { return !(adds() ? acl.deny : acl.allow).empty(); }
  [[nodiscard]] std::optional<Idle> without_denials() const final {
    return (adds() ? acl.allow : acl.deny).empty() ? std::optional(Idle::kNoDenial) : std::nullopt;
  }
  [[nodiscard]] bool may_cause(const Note& denial, const std::string& denied) const final;
  // Whether one of its ACLs has an operation and a resource of the denied request. Any name
  // matches if the event has neither the request nor a response with the name.
  [[nodiscard]] bool covers(const note::RequestDenied& denial, const world::EventView& event,
                            const Watch& watch) const;
  bool apply(Injection& in) const final;
  // Each ACL becomes what the newest active fault that names it says, or what it was before.
  void undo(Injection& in) const final;
};

struct AddAcl final : Described<AddAcl, AclChange> {
  static constexpr auto kDescriptor =
      Descriptor("add acl", "", "Creates ACLs, for example one that denies an operation.",
                 {Layer::kAdmin, Span::kLasting, Harm::kNone, Fires::kWhenInjected});
  void validate(const Validation& check) const override { check_against_start(check, false); }
  [[nodiscard]] bool adds() const override { return true; }
};

struct RemoveAcl final : Described<RemoveAcl, AclChange> {
  static constexpr auto kDescriptor =
      Descriptor("remove acl", "", "Deletes ACLs.",
                 {Layer::kAdmin, Span::kLasting, Harm::kNone, Fires::kWhenInjected});
  void validate(const Validation& check) const override { check_against_start(check, true); }
  [[nodiscard]] bool adds() const override { return false; }
};

struct TlsFault : NodeFault {
  void validate(const Validation& check) const override;
  bool begin(Injection& in, const world::HandshakeFault& fault) const;
};

struct LastingTlsFault : TlsFault {
  void undo(Injection& in) const override {
    for (const world::FaultId fault : in.hit.running) in.backend.end(fault);
  }
};

struct ExpireCertificate final : Described<ExpireCertificate, LastingTlsFault> {
  static constexpr auto kDescriptor =
      Descriptor("expire certificate", "target",
                 "Lets a node's certificate expire: new handshakes fail, open connections stay.",
                 {Layer::kTls, Span::kLasting, Harm::kNone, Fires::kWhenInjected});
  bool apply(Injection& in) const override {
    return begin(in, {world::FaultKind::kExpiredCertificate});
  }
  [[nodiscard]] std::optional<Idle> idle_after(std::uint64_t effects) const override {
    return effects == 0 ? std::optional(Idle::kNoHandshake) : std::nullopt;
  }
};

struct RotateCertificate final : Described<RotateCertificate, TlsFault> {
  static constexpr auto kDescriptor =
      Descriptor("rotate certificate", "target",
                 "Gives a node a new, valid certificate without a restart; this ends an expiry.",
                 {Layer::kTls, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  bool apply(Injection& in) const override {
    in.schedule.end_of_type(ExpireCertificate::kDescriptor, in.hit.nodes);
    return in.for_each_node(&Backend::rotate_certificate);
  }
};

struct SlowHandshake final : Described<SlowHandshake, LastingTlsFault> {
  static constexpr auto kDescriptor =
      Descriptor("slow handshake", "", "Delays each TLS handshake in which a node takes part.",
                 {Layer::kTls, Span::kLasting, Harm::kNone, Fires::kOnEachHit});
  Number by = Number::of(seconds(1));

  void fields(Visitor& v) override {
    NodeFault::fields(v);
    by_key(v, by, {Unit::kDuration, 1, seconds(600).ns});
  }
  bool apply(Injection& in) const override {
    return begin(in, {world::FaultKind::kSlowHandshake, by.duration()});
  }
};

}  // namespace logarium::scenario::faults
