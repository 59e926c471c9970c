package dev.kvorum.state;

import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.membership.MembershipEffect;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.schema.Version;

/// An action that the member must take because of an applied entry. Effects are local: they change the replicated state
/// only through new proposals.
public sealed interface Effect {
  /// The quota is reached and no alarm says so: propose `Alarm{ACTIVATE, NOSPACE}` for this member, and hold back the
  /// client's answer until that proposal is done, as etcd does.
  record RaiseNoSpace() implements Effect {}

  /// History below `revision` may be deleted from the db.
  ///
  /// @param physical answer the client only after it was
  record CompactionScheduled(long revision, boolean physical) implements Effect {}

  /// Tell [dev.kvorum.state.lease.LeaseExpiry].
  record LeaseGranted(long id, long ttlSeconds) implements Effect {}

  /// Notify [dev.kvorum.state.lease.LeaseExpiry] and the requests that wait for the end of the lease.
  record LeaseRevoked(long id) implements Effect {}

  /// Tell [dev.kvorum.state.lease.LeaseExpiry].
  record LeaseCheckpointed(long id, long remainingTtlSeconds) implements Effect {}

  /// Users or roles have changed, or authentication was switched on or off.
  ///
  /// @param view the resulting users and roles
  record AuthChanged(AuthRequest.Change change, AuthView view) implements Effect {}

  /// From now on `token` stands for `user`.
  record SignedIn(String user, String token) implements Effect {
    /// Omits the token, which must not be logged.
    @Override
    public String toString() {
      return "SignedIn[user=" + user + "]";
    }
  }

  /// No token stands for `user` any more.
  record SignedOut(String user) implements Effect {}

  /// Alarms were raised or cleared.
  record AlarmsChanged() implements Effect {}

  /// Publish the view, and connect to or disconnect from the changed member.
  record MembershipChanged(MembershipView view, MembershipEffect change) implements Effect {}

  /// A member published its name and client URLs, or the downgrade was switched. Publish the view.
  record MembershipUpdated(MembershipView view) implements Effect {}

  /// The log needs a reader of at least `version`, until entry `index` is behind its last snapshot. Told again when the
  /// entry is replayed.
  record LogNeeds(long index, Version version) implements Effect {}

  /// The cluster version has changed. Publish the view, and check whether the schema must be migrated.
  ///
  /// @param lowered the version went down: take a disk snapshot now, so that the older log is no longer needed
  record ClusterVersionChanged(MembershipView view, boolean lowered) implements Effect {}
}
