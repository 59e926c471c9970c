package dev.kvorum.member.apply;

import dev.kvorum.env.ShortTask;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.Proposal;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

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
  private final Consumer<List<Proposal>> apply;
  private final List<Proposal> decoded;

  /// @param entries for which [#isSmall] holds
  /// @param apply gets the proposals of the first entries, as far as [#isShort] has decoded them
  ShortApply(List<Entry> entries, StateMachine machine, Consumer<List<Proposal>> apply) {
    this.entries = entries;
    this.machine = machine;
    this.apply = apply;
    this.decoded = new ArrayList<>(entries.size());
  }

  /// Whether the entries can be short, as far as their number and size tell. Any thread.
  static boolean isSmall(List<Entry> entries) {
    if (entries.size() > ENTRIES_MAX) {
      return false;
    }
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.type() != EntryType.NORMAL || entry.data().isEmpty()) {
        return false;
      }
      bytes += entry.data().size();
    }
    return bytes <= BYTES_MAX;
  }

  @Override
  public void run() {
    apply.accept(decoded);
  }

  /// The published view lacks only what this turn has written, and that is in memory.
  @Override
  public boolean isShort() {
    try (KvView view = machine.view()) {
      for (int i = 0; i < entries.size(); i++) {
        if (i == decoded.size()) {
          decoded.add(RequestCodec.decode(entries.get(i).data().array()));
        }
        if (!isShort(decoded.get(i).request(), view)) {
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
    for (int i = 0; i < ops.size(); i++) {
      if (!isShortOp(ops.get(i), view)) {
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
