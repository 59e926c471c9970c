package dev.kvorum.state;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.env.Disk;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.alarm.Alarms;
import dev.kvorum.state.auth.AuthStore;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.keys.KeyCensus;
import dev.kvorum.state.keys.TooManyKeysException;
import dev.kvorum.state.lease.Leases;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.Membership;
import dev.kvorum.state.schema.Schema;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// What a database holds. Unlike [StateMachine#open], reading it takes a bounded memory, so a serving member can
/// examine a database of any size.
public record StateInventory(
    KeyCensus.Result keys, long leases, AuthView auth, List<AlarmMember> alarms, List<ClusterMember> members) {

  /// @param workBytes about how much memory this call may use
  /// @throws TooManyKeysException if a member would need more than `heapBytesMax` for the keys and leases
  public static StateInventory read(Disk disk, Path file, long workBytes, long heapBytesMax) throws IOException {
    try (Backend backend = Backend.open(disk, file, BoltOptions.reading())) {
      StateMachine.checkSupported(backend, Schema.load(backend));
      long leases = Leases.count(backend);
      long keyBytesMax = heapBytesMax - leases * Leases.LEASE_BYTES;
      KeyCensus.Result keys = new KeyCensus(backend, workBytes).count(keyBytesMax);
      if (keys.heapBytes() > keyBytesMax) {
        throw new TooManyKeysException(heapBytesMax, keys.heapBytes() + leases * Leases.LEASE_BYTES);
      }
      return new StateInventory(
          keys, leases, AuthStore.load(backend).view(), Alarms.load(backend).get(AlarmType.NONE),
          Membership.load(backend).view().members());
    }
  }

  /// Removes all leases and their keys from the database that this inventory describes.
  public void revokeLeases(Disk disk, Path file, long workBytes) throws IOException {
    try (Backend backend = Backend.open(disk, file, BoltOptions.defaults())) {
      new KeyCensus(backend, workBytes).deleteLeasedKeys(keys.revision() + 1);
    }
    try (Refounding state = Refounding.begin(disk, file, BoltOptions.defaults())) {
      state.clearLeases();
      state.commit();
    }
  }
}
