package dev.kvorum.member.reserve;

import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import java.util.List;

/// What a put is for, as far as the request shows it. The purpose decides how much of the reserve above a limit the put
/// may fill. Each purpose may fill more than the one before it, so ordinary updates cannot take the room of a clean-up.
public enum Purpose {
  /// New data, or a put that is not [careful][#isCareful].
  GROWTH(0),

  /// A new value for an existing key.
  UPDATE(4),

  /// A short value with a lease, as in locks and elections, or a `Lease` object of Kubernetes.
  LOCK(8),

  /// A new value for an existing object that Kubernetes is deleting.
  REMOVAL(15),

  /// The key that `kube-apiserver` writes before each compaction.
  COMPACTION(16);

  /// Kubernetes' events have a lease too, and are longer.
  private static final int LOCK_VALUE_BYTES_MAX = 256;

  private final int sixteenths;

  Purpose(int sixteenths) {
    this.sixteenths = sixteenths;
  }

  /// Whether `write` is a transaction with a condition or a deletion. Only its puts can have another purpose than
  /// [#GROWTH].
  public static boolean isCareful(Op write) {
    return write instanceof Request.Txn txn
        && (!txn.compares().isEmpty() || hasCarefulPart(txn.success()) || hasCarefulPart(txn.failure()));
  }

  private static boolean hasCarefulPart(List<Op> ops) {
    for (Op op : ops) {
      if (op instanceof Request.DeleteRange || isCareful(op)) {
        return true;
      }
    }
    return false;
  }

  /// It may read the whole value, so call it only when a limit is reached.
  ///
  /// @param put a part of a [careful][#isCareful] write
  public static Purpose of(Request.Put put, boolean keyExists) {
    if (KubernetesWrites.isCompactionKey(put)) {
      return COMPACTION;
    }
    if (keyExists && KubernetesWrites.isBeingDeleted(put.value())) {
      return REMOVAL;
    }
    boolean isLock = put.lease() != 0 && !put.ignoreValue() && put.value().size() <= LOCK_VALUE_BYTES_MAX;
    if (isLock || KubernetesWrites.isLease(put.value())) {
      return LOCK;
    }
    return keyExists ? UPDATE : GROWTH;
  }

  /// The purpose of a write that has puts of both purposes.
  public Purpose lower(Purpose other) {
    return compareTo(other) <= 0 ? this : other;
  }

  /// How much of `reserve` may be filled after a put of this purpose.
  public long partOf(long reserve) {
    return reserve / 16 * sixteenths;
  }
}
