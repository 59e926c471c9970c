package dev.kvorum.member.apply;

import dev.kvorum.env.ShortTask;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.util.List;

/// The task of applying a few small entries, which a thread that borrows the apply loop may run.
///
/// The task is short if each entry is about single keys, and each stored value that it may read is in memory. A range
/// of keys, the keys of a lease and the membership are left to the apply loop's own thread.
final class ShortApply implements ShortTask {
  static final int ENTRIES_MAX = 16;
  static final int BYTES_MAX = 16 << 10;

  /// Compares and operations of one transaction.
  static final int OPERATIONS_MAX = 8;

  private final List<Entry> entries;
  private final StateMachine machine;
  private final Runnable apply;

  /// @param entries for which [#isSmall] holds
  ShortApply(List<Entry> entries, StateMachine machine, Runnable apply) {
    this.entries = entries;
    this.machine = machine;
    this.apply = apply;
  }

  /// Whether the entries can be short, as far as their number and size tell. Any thread.
  static boolean isSmall(List<Entry> entries) {
    if (entries.size() > ENTRIES_MAX) {
      return false;
    }
    long bytes = 0;
    for (Entry entry : entries) {
      if (entry.type() != EntryType.NORMAL || entry.data().isEmpty()) {
        return false;
      }
      bytes += entry.data().size();
    }
    return bytes <= BYTES_MAX;
  }

  @Override
  public void run() {
    apply.run();
  }

  /// The published view lacks only what this turn has written, and that is in memory.
  @Override
  public boolean isShort() {
    try (KvView view = machine.view()) {
      for (Entry entry : entries) {
        if (!isShort(RequestCodec.decode(entry.data().array()).request(), view)) {
          return false;
        }
      }
      return true;
    } catch (IOException damaged) {
      return false; // applying the entry reports the damage
    }
  }

  private boolean isShort(Request request, KvView view) throws IOException {
    return switch (request) {
      case Request.Txn txn -> isShortTxn(txn, view);
      case Request.Op op -> isShortOp(op, view);
      case Request.LeaseGrant ignored -> true;
      default -> false;
    };
  }

  private boolean isShortTxn(Request.Txn txn, KvView view) throws IOException {
    if (txn.compares().size() + txn.success().size() + txn.failure().size() > OPERATIONS_MAX) {
      return false;
    }
    for (Compare compare : txn.compares()) {
      boolean readsValue = compare.target() == Compare.Target.VALUE || compare.target() == Compare.Target.LEASE;
      if (!isShortAccess(compare.keys(), readsValue, view)) {
        return false;
      }
    }
    return areShort(txn.success(), view) && areShort(txn.failure(), view);
  }

  private boolean areShort(List<Request.Op> ops, KvView view) throws IOException {
    for (Request.Op op : ops) {
      if (!isShortOp(op, view)) {
        return false;
      }
    }
    return true;
  }

  private boolean isShortOp(Request.Op op, KvView view) throws IOException {
    return switch (op) {
      // With authentication, a put with a lease checks the permission for every key of the lease.
      case Request.Put put ->
          (put.lease() == 0 || !machine.auth().view().isEnabled())
              && (!put.readsPrevious() || view.isAtHand(KeyRange.single(put.key()), 0));
      case Request.DeleteRange delete -> isShortAccess(delete.keys(), delete.prevKv(), view);
      case Request.Range range -> range.revision() == 0 && isShortAccess(range.keys(), true, view);
      case Request.Txn ignored -> false;
      case Request.Unset ignored -> false;
    };
  }

  private static boolean isShortAccess(KeyRange keys, boolean readsValue, KvView view) throws IOException {
    return keys.isSingle() && (!readsValue || view.isAtHand(keys, 0));
  }
}
