package dev.kvorum.proxy;

import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Has no read show an older revision than one before it, whichever members answer: none is left serializable.
final class OrderedReads {
  private static final UnaryOperator<byte[]> RANGE = Rewriting.of(RangeRequest.parser(), OrderedReads::ordered);

  /// What becomes of requests, by their methods' names.
  static final Map<String, UnaryOperator<byte[]>> METHODS =
      Map.of(
          "etcdserverpb.KV/Range", RANGE,
          "etcdserverpb.KV/RangeStream", RANGE,
          "etcdserverpb.KV/Txn", Rewriting.of(TxnRequest.parser(), OrderedReads::ordered));

  private OrderedReads() {}

  private static RangeRequest ordered(RangeRequest range) {
    return range.toBuilder().clearSerializable().build();
  }

  /// One with a txn within goes through the log anyway.
  private static TxnRequest ordered(TxnRequest txn) {
    TxnRequest.Builder ordered = txn.toBuilder();
    Stream.concat(ordered.getSuccessBuilderList().stream(), ordered.getFailureBuilderList().stream())
        .filter(RequestOp.Builder::hasRequestRange)
        .forEach(op -> op.getRequestRangeBuilder().clearSerializable());
    return ordered.build();
  }
}
