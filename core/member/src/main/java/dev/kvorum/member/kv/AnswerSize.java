package dev.kvorum.member.kv;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KeyScan;
import dev.kvorum.state.keys.KvTxn;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.RangeOptions;
import dev.kvorum.state.keys.RecordScan;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/// The memory that a response will take, so that it can be charged before anything is read.
///
/// @param heldKeysMax a range with more keys is sent in chunks if it can be, and so is not held
record AnswerSize(KvView view, long heldKeysMax) {
  private static final int MEASURE_KEYS = 16_384;

  /// What a key value takes while it is fetched, sorted and encoded, beside its record.
  private static final long KEY_OVERHEAD_BYTES = 160;

  static long whole(KvView view, Request request) throws IOException {
    return new AnswerSize(view, Long.MAX_VALUE).of(request);
  }

  /// What a response in chunks holds until its end; 0 if that is little, and each chunk can be charged by itself.
  ///
  /// A write reads its short ranges on the apply loop.
  static long inChunks(KvView view, Request request) throws IOException {
    boolean writes = request instanceof Request.DeleteRange || request instanceof Request.Txn txn && !txn.readOnly();
    long bytes = new AnswerSize(view, writes ? KvTxn.SHORT_RANGE_ENTRIES_MAX : 1).of(request);
    return bytes <= AnswerMemory.SMALL_BYTES ? 0 : bytes + AnswerMemory.CHUNKS_BYTES;
  }

  /// Whether a request that changes something may be answered with key values at all.
  static boolean mayBeLarge(Request request) {
    return switch (request) {
      case Request.Put put -> put.prevKv();
      case Request.DeleteRange delete -> delete.prevKv();
      case Request.Txn txn -> anyLarge(txn.success()) || anyLarge(txn.failure());
      default -> false;
    };
  }

  private static boolean anyLarge(List<Request.Op> ops) {
    for (Request.Op op : ops) {
      boolean large =
          switch (op) {
            case Request.Range range -> !range.countOnly();
            case Request.DeleteRange delete -> delete.prevKv();
            case Request.Put put -> put.prevKv();
            case Request.Txn txn -> anyLarge(txn.success()) || anyLarge(txn.failure());
            case Request.Unset ignored -> false;
          };
      if (large) {
        return true;
      }
    }
    return false;
  }

  /// How many keys a request reads, at most.
  static long keysAtMost(KvView view, Request request) {
    return switch (request) {
      case Request.Range range -> range.countOnly() && range.revision() <= 0 ? 1 : keys(view, range.keys());
      case Request.DeleteRange delete -> delete.prevKv() ? keys(view, delete.keys()) : 1;
      case Request.Txn txn ->
          keysCompared(view, txn) + keysAtMost(view, txn.success()) + keysAtMost(view, txn.failure());
      default -> 1;
    };
  }

  private static long keysAtMost(KvView view, List<Request.Op> ops) {
    long sum = 0;
    for (Request.Op op : ops) {
      sum += op instanceof Request request ? keysAtMost(view, request) : 1;
    }
    return sum;
  }

  private static long keysCompared(KvView view, Request.Txn txn) {
    long sum = 0;
    for (Compare compare : txn.compares()) {
      sum += keys(view, compare.keys());
    }
    return sum;
  }

  private static long keys(KvView view, KeyRange range) {
    return range.isSingle() ? 1 : view.count(range, 0);
  }

  /// Of a transaction's two branches, the larger counts.
  private long of(Request request) throws IOException {
    return switch (request) {
      case Request.Range range -> range.countOnly() ? 0 : ofRange(range.keys(), range.options());
      case Request.Put put -> put.prevKv() ? ofRange(KeyRange.single(put.key()), RangeOptions.LATEST) : 0;
      case Request.DeleteRange delete -> delete.prevKv() ? ofRange(delete.keys(), RangeOptions.LATEST) : 0;
      case Request.Txn txn -> Math.max(of(txn.success()), of(txn.failure()));
      default -> 0;
    };
  }

  private long of(List<Request.Op> ops) throws IOException {
    long sum = 0;
    for (Request.Op op : ops) {
      sum += op instanceof Request request ? of(request) : 0;
    }
    return sum;
  }

  private long ofRange(KeyRange range, RangeOptions options) throws IOException {
    try {
      long keys =
          heldKeysMax < Long.MAX_VALUE && RecordScan.suits(options) ? view.count(range, options.revision()) : 0;
      if (keys > heldKeysMax) {
        return KeyScan.suits(options) ? 0 : keys * KEY_OVERHEAD_BYTES;
      }
      return ofWhole(range, options);
    } catch (EtcdException refused) {
      return 0; // the read itself reports the revision that it cannot have
    }
  }

  /// What a range takes while it is read, filtered and sorted whole. A limit counts only where it is obeyed before
  /// the records are read.
  private long ofWhole(KeyRange range, RangeOptions options) throws IOException {
    int[] lengths = view.rankedLengths(range, options);
    if (lengths != null) {
      return Arrays.stream(lengths).mapToLong(length -> length + KEY_OVERHEAD_BYTES).sum();
    }
    RangeOptions inKeyOrder = KeyScan.suits(options) ? options : RangeOptions.LATEST.at(options.revision());
    KeyScan scan = new KeyScan(view, range, inKeyOrder);
    boolean more = true;
    while (more) {
      more = scan.measure(view, MEASURE_KEYS);
    }
    return scan.bytes() + scan.records() * KEY_OVERHEAD_BYTES;
  }
}
