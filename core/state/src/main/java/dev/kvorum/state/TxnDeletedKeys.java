package dev.kvorum.state;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.keys.KeySpans;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds a put with `ignore_value` or `ignore_lease` on a key that the same txn has already deleted.
///
/// etcd's overlap check misses some of these (see [TxnOverlaps]). Every etcd member then panics when it applies the
/// txn, and again at each restart. Kvorum refuses such a txn before the proposal, with "key not found", as for the put
/// alone.
final class TxnDeletedKeys {
  private final @Nullable TxnDeletedKeys parent;
  private final KeySpans deleted = new KeySpans();

  private TxnDeletedKeys(@Nullable TxnDeletedKeys parent) {
    this.parent = parent;
  }

  static boolean find(Request.Txn txn) {
    return keepsAnything(txn)
        && (new TxnDeletedKeys(null).walk(txn.success()) || new TxnDeletedKeys(null).walk(txn.failure()));
  }

  /// Most txns do not, and need no second look.
  private static boolean keepsAnything(Request.Txn txn) {
    return keepsAnything(txn.success()) || keepsAnything(txn.failure());
  }

  private static boolean keepsAnything(List<Op> ops) {
    for (Op op : ops) {
      boolean keeps = switch (op) {
        case Request.Put put -> put.ignoreValue() || put.ignoreLease();
        case Request.Txn nested -> keepsAnything(nested);
        case Request.Range ignored -> false;
        case Request.DeleteRange ignored -> false;
        case Request.Unset ignored -> false;
      };
      if (keeps) {
        return true;
      }
    }
    return false;
  }

  /// In order of execution. A nested txn's branches do not see each other, but what follows it sees both: which one
  /// runs is not known here.
  private boolean walk(List<Op> ops) {
    for (Op op : ops) {
      boolean found = switch (op) {
        case Request.Put put -> (put.ignoreValue() || put.ignoreLease()) && isDeleted(put.key());
        case Request.DeleteRange delete -> {
          deleted.add(delete.keys());
          yield false;
        }
        case Request.Txn nested -> {
          TxnDeletedKeys then = new TxnDeletedKeys(this);
          TxnDeletedKeys otherwise = new TxnDeletedKeys(this);
          boolean nestedFound = then.walk(nested.success()) || otherwise.walk(nested.failure());
          deleted.addAll(then.deleted);
          deleted.addAll(otherwise.deleted);
          yield nestedFound;
        }
        case Request.Range ignored -> false;
        case Request.Unset ignored -> false;
      };
      if (found) {
        return true;
      }
    }
    return false;
  }

  private boolean isDeleted(Bytes key) {
    for (TxnDeletedKeys level = this; level != null; level = level.parent) {
      if (level.deleted.contains(key)) {
        return true;
      }
    }
    return false;
  }
}
