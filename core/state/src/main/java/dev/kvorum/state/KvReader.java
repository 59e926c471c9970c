package dev.kvorum.state;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Invariant;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.RangeResult;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads that do not go through the log, from any thread: ranges, and txns that only read.
public final class KvReader {
  private KvReader() {}

  /// @throws dev.kvorum.api.EtcdException `COMPACTED` or `FUTURE_REV`
  public static Response.Range range(KvView view, Request.Range range) throws CorruptionException {
    return response(view.range(range.keys(), range.options()));
  }

  /// A txn for which [Request.Txn#readOnly] holds.
  ///
  /// @param used gets the store operations that the txn ran, before the response or error
  /// @throws dev.kvorum.api.EtcdException `COMPACTED` or `FUTURE_REV`, for the branch that would run
  public static Response.Txn txn(KvView view, Request.Txn txn, Consumer<KvUse> used) throws CorruptionException {
    return txn(view, txn, used, null);
  }

  /// The same with its long ranges left for later.
  public static ApplyOutcome.Result.Incomplete beginTxn(KvView view, Request.Txn txn, Consumer<KvUse> used)
      throws CorruptionException {
    LateReads late = new LateReads();
    try {
      return new ApplyOutcome.Result.Incomplete(txn(view, txn, used, late), late);
    } catch (CorruptionException | RuntimeException e) {
      late.close();
      throw e;
    }
  }

  /// A range that is read later, from this view.
  public static ApplyOutcome.Result.Incomplete beginRange(KvView view, Request.Range range) {
    LateReads late = new LateReads();
    return new ApplyOutcome.Result.Incomplete(later(view, range, late), late);
  }

  private static Response.Range later(KvView view, Request.Range range, LateReads late) {
    Response.Range placeholder = new Response.Range(view.currentRevision(), new byte[0][], false, 0);
    late.add(placeholder, view.retain(), range.keys(), range.options());
    return placeholder;
  }

  private static Response.Txn txn(KvView view, Request.Txn txn, Consumer<KvUse> used, @Nullable LateReads late)
      throws CorruptionException {
    Invariant.check(txn.readOnly(), "a txn that writes must go through the log");
    KvReads reads = KvReads.of(view);
    TxnPath path = TxnPath.evaluate(reads, txn);
    boolean succeeded = path.walk().succeeds();
    List<Op> ops = succeeded ? txn.success() : txn.failure();
    int ranges = path.guards();
    try {
      for (Op op : ops) {
        reads.checkRevision(((Request.Range) op).revision());
      }
      ranges += ops.size();
    } finally {
      used.accept(KvUse.ofReads(ranges));
    }
    List<Response.Op> responses = new ArrayList<>(ops.size());
    for (Op op : ops) {
      Request.Range range = (Request.Range) op;
      responses.add(late == null || range.keys().isSingle() ? range(view, range) : later(view, range, late));
    }
    return new Response.Txn(view.currentRevision(), succeeded, responses);
  }

  static Response.Range response(RangeResult result) {
    return new Response.Range(result.revision(), result.kvs(), result.more(), result.count());
  }
}
