package dev.kvorum.state;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.keys.KvView;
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
    boolean fromIndex = switch (compare.target()) {
      case VERSION, CREATE, MOD, UNKNOWN -> true;
      case VALUE, LEASE -> false;
    };
    GuardCheck check = new GuardCheck(compare);
    reads.forEach(compare.keys(), fromIndex, check);
    return check.anyKey
        ? check.holds
        : compare.target() != Compare.Target.VALUE && compare.result().holds(Long.compare(0, compare.number()));
  }

  /// Evaluates a guard key by key, until a key fails it.
  private static final class GuardCheck implements KvView.RecordVisitor {
    private final Compare compare;
    private boolean anyKey;
    private boolean holds;

    GuardCheck(Compare compare) {
      this.compare = compare;
    }

    @Override
    public boolean visit(byte[] kv) {
      anyKey = true;
      holds = compare.result().holds(sign(compare, StoredKv.decode(kv)));
      return holds;
    }
  }

  private static int sign(Compare compare, StoredKv kv) {
    return switch (compare.target()) {
      case VERSION -> Long.compare(kv.version(), compare.number());
      case CREATE -> Long.compare(kv.createRevision(), compare.number());
      case MOD -> Long.compare(kv.modRevision(), compare.number());
      case LEASE -> Long.compare(kv.lease(), compare.number());
      case VALUE -> {
        byte[] operand = compare.value().array();
        yield Arrays.compareUnsigned(
            kv.record(), kv.valueAt(), kv.valueAt() + kv.valueLength(), operand, 0, operand.length);
      }
      case UNKNOWN -> 0;
    };
  }
}
