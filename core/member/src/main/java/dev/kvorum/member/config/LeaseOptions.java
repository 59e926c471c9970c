package dev.kvorum.member.config;

/// Options for lease checkpoints and expiry.
///
/// @param checkpoint the leader replicates remaining TTLs periodically, so that a new leader does not reset long leases
/// @param persistCheckpoints store checkpoints even if the cluster version is below 3.6
/// @param revokeFirst expired leases are revoked even while other writes are refused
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
