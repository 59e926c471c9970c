package dev.kvorum.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;

/// A lease binding in which every lease exists and its ID is its slot. It tracks the attached keys twice: as the store
/// does, and in a simple model.
final class NotedLeases implements LeaseBinding {
  final TreeMap<Bytes, Long> leaseOf = new TreeMap<>();
  final List<String> calls = new ArrayList<>();
  LeaseKeys keys = new LeaseKeys();

  @Override
  public int slotOf(long lease) {
    return (int) lease;
  }

  @Override
  public IntToLongFunction idsBySlot() {
    return slot -> slot;
  }

  @Override
  public void attach(int slot, byte[] key) {
    calls.add("attach " + slot + " " + Bytes.wrap(key).toUtf8());
    assertThat(leaseOf.put(Bytes.wrap(key), (long) slot)).isNull();
    keys.add(slot, key);
  }

  @Override
  public void detach(int slot, byte[] key) {
    calls.add("detach " + slot + " " + Bytes.wrap(key).toUtf8());
    assertThat(leaseOf.remove(Bytes.wrap(key))).isEqualTo(slot);
    keys.remove(slot, key);
  }

  /// The lease ends within `txn`.
  void deleteAll(int slot, KvTxn txn) {
    leaseOf.values().removeIf(lease -> lease == slot);
    txn.deleteAll(keys, slot);
  }

  void forget() {
    leaseOf.clear();
    keys = new LeaseKeys();
  }

  void checkInvariants() {
    keys.checkInvariants();
    assertThat(keys.size()).isEqualTo(leaseOf.size());
    leaseOf.forEach((key, lease) -> assertThat(keys.contains((int) (long) lease, key.array())).isTrue());
  }
}
