package dev.kvorum.state;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.RangeOptions;
import dev.kvorum.state.keys.RangeResult;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/// The long reads of one write request, which only its response needs. Each keeps a view of its point of the
/// transaction, so that it can run on another thread while the apply loop goes on.
///
/// The apply loop adds the reads. Then one thread calls [#complete] or [#close], or gives them to a [ChunkedResponse].
public final class LateReads implements AutoCloseable {
  private final List<Read> reads = new ArrayList<>(0);

  /// @param placeholder stands in the response until the read has run
  record Read(Response.Op placeholder, KvView view, KeyRange keys, RangeOptions options) {}

  LateReads() {}

  /// @param placeholder a new [Response.Range], or a new [Response.DeleteRange] that lacks its previous key values
  /// @param view is closed by this object
  void add(Response.Op placeholder, KvView view, KeyRange keys, RangeOptions options) {
    reads.add(new Read(placeholder, view, keys, options));
  }

  List<Read> reads() {
    return reads;
  }

  boolean isEmpty() {
    return reads.isEmpty();
  }

  /// Runs the reads, closes their views, and returns `response` with the results in their places.
  Response complete(Response response) throws CorruptionException {
    try {
      Map<Response.Op, RangeResult> results = new IdentityHashMap<>();
      for (Read read : reads) {
        results.put(read.placeholder(), read.view().range(read.keys(), read.options()));
      }
      return (Response) filled((Response.Op) response, results);
    } finally {
      close();
    }
  }

  static Response.Op filled(Response.Op op, Map<Response.Op, RangeResult> results) {
    if (op instanceof Response.Txn txn) {
      List<Response.Op> ops = txn.responses().stream().map(nested -> filled(nested, results)).toList();
      return new Response.Txn(txn.revision(), txn.succeeded(), ops);
    }
    RangeResult result = results.get(op);
    if (result == null) {
      return op;
    }
    return op instanceof Response.DeleteRange delete
        ? new Response.DeleteRange(delete.revision(), delete.deleted(), result.kvs())
        : KvReader.response(result);
  }

  @Override
  public void close() {
    reads.forEach(read -> read.view().close());
    reads.clear();
  }
}
