package dev.kvorum.member.config;

/// What happens to the time left of leases when the leader changes.
///
/// @param checkpoint the leader tells the others of it now and then, so that long leases do not begin anew
/// @param persistCheckpoints keep that also while the cluster version is below 3.6
/// @param revokeFirst revoking what has expired goes on where other writes are turned away
public record LeaseOptions(boolean checkpoint, boolean persistCheckpoints, boolean revokeFirst) {
  public static final LeaseOptions DEFAULT = new LeaseOptions(false, false, false);

  public LeaseOptions withCheckpoint(boolean value) {
    return new LeaseOptions(value, persistCheckpoints, revokeFirst);
  }

  public LeaseOptions withPersistCheckpoints(boolean value) {
    return new LeaseOptions(checkpoint, value, revokeFirst);
  }

  public LeaseOptions withRevokeFirst(boolean value) {
    return new LeaseOptions(checkpoint, persistCheckpoints, value);
  }
}
