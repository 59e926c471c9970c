package dev.kvorum.state;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.keys.KeyNumber;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.StoredKv;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import java.util.Arrays;
import java.util.BitSet;

/// The branch that a txn takes, and those of the nested txns that run. They are decided once, on the state before the
/// txn, so its own writes cannot affect them.
///
/// The path is a list of booleans in depth-first order. Each traversal reads it through its own [Walk].
final class TxnPath {
  private final BitSet succeeded = new BitSet();
  private int length;
  private int guards;

  private TxnPath() {}

  static TxnPath evaluate(KvReads reads, Request.Txn txn) throws CorruptionException {
    TxnPath path = new TxnPath();
    path.add(reads, txn);
    return path;
  }

  /// How many guards had to be looked at.
  int guards() {
    return guards;
  }

  Walk walk() {
    return new Walk();
  }

  /// Reads the path front to back.
  final class Walk {
    private int next;

    /// Which way the next txn met goes.
    boolean succeeds() {
      return succeeded.get(next++);
    }
  }

  private void add(KvReads reads, Request.Txn txn) throws CorruptionException {
    boolean holds = true;
    for (Compare compare : txn.compares()) {
      guards++;
      if (!holds(reads, compare)) {
        holds = false;
        break;
      }
    }
    succeeded.set(length++, holds);
    for (Op op : holds ? txn.success() : txn.failure()) {
      if (op instanceof Request.Txn nested) {
        add(reads, nested);
      }
    }
  }

  /// Every key must satisfy the guard. Where there is none, its value satisfies nothing, and its other fields are zero.
  private static boolean holds(KvReads reads, Compare compare) throws CorruptionException {
    GuardCheck check = new GuardCheck(compare);
    KeyRange keys = compare.keys();
    switch (compare.target()) {
      case VERSION -> reads.forEach(keys, KeyNumber.VERSION, check::number);
      case CREATE -> reads.forEach(keys, KeyNumber.CREATE_REVISION, check::number);
      case MOD -> reads.forEach(keys, KeyNumber.MOD_REVISION, check::number);
      case UNKNOWN -> reads.forEach(keys, KeyNumber.MOD_REVISION, any -> check.sign(0));
      case LEASE -> reads.forEach(keys, kv -> check.number(StoredKv.decode(kv).lease()));
      case VALUE -> reads.forEach(keys, kv -> check.value(StoredKv.decode(kv)));
    }
    return check.anyKey
        ? check.holds
        : compare.target() != Compare.Target.VALUE && compare.result().holds(Long.compare(0, compare.number()));
  }

  /// Evaluates a guard key by key, until a key fails it.
  private static final class GuardCheck {
    private final Compare compare;
    private boolean anyKey;
    private boolean holds;

    GuardCheck(Compare compare) {
      this.compare = compare;
    }

    boolean number(long ofKey) {
      return sign(Long.compare(ofKey, compare.number()));
    }

    boolean value(StoredKv kv) {
      byte[] operand = compare.value().array();
      int end = kv.valueAt() + kv.valueLength();
      return sign(Arrays.compareUnsigned(kv.record(), kv.valueAt(), end, operand, 0, operand.length));
    }

    boolean sign(int sign) {
      anyKey = true;
      holds = compare.result().holds(sign);
      return holds;
    }
  }
}
