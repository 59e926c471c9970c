package dev.kvorum.member.kv;

import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.util.List;

/// Checks whether all data that a request reads is in memory. If not, the request must not run on a connection's loop,
/// where a disk read would block the other connections.
final class ResidencyCheck {
  private ResidencyCheck() {}

  static boolean isAll(KvView view, Request request) {
    try {
      return of(view, request);
    } catch (IOException damaged) {
      return false; // the read itself reports the error
    }
  }

  private static boolean of(KvView view, Request request) throws IOException {
    return switch (request) {
      case Request.Range range ->
          range.countOnly()
              || range.keysOnly() && range.sortTarget() != Request.SortTarget.VALUE
              || view.isAtHand(range.keys(), range.revision());
      case Request.DeleteRange delete -> !delete.prevKv() || view.isAtHand(delete.keys(), 0);
      case Request.Put put -> !put.prevKv() || view.isAtHand(KeyRange.single(put.key()), 0);
      case Request.Txn txn -> compares(view, txn.compares()) && ops(view, txn.success()) && ops(view, txn.failure());
      default -> true;
    };
  }

  private static boolean compares(KvView view, List<Compare> compares) throws IOException {
    for (Compare compare : compares) {
      if (!view.isAtHand(compare.keys(), 0)) {
        return false;
      }
    }
    return true;
  }

  private static boolean ops(KvView view, List<Request.Op> ops) throws IOException {
    for (Request.Op op : ops) {
      if (op instanceof Request request && !of(view, request)) {
        return false;
      }
    }
    return true;
  }
}
