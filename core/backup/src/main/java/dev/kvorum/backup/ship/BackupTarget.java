package dev.kvorum.backup.ship;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.state.membership.MemberIds;
import java.util.List;
import java.util.random.RandomGenerator;

/// Where and how a member keeps its cluster's backup. The member closes the store when it stops.
///
/// @param url of the store, without secrets
/// @param random for names and salts. It must be thread-safe and, outside a simulation, secure
public record BackupTarget(
    String url, ObjectStore store, BackupKeys keys, BackupOptions options, RandomGenerator random) {

  public long urlHash() {
    return MemberIds.ofBootstrap(List.of(url), "");
  }

  /// A positive random ID, for an object or a history.
  int newId() {
    return random.nextInt(1, Integer.MAX_VALUE);
  }
}
