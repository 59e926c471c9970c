package dev.kvorum.proxy;

import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Makes all reads linearizable, so that no read returns an older revision than an earlier one.
final class OrderedReads {
  private static final UnaryOperator<byte[]> RANGE = Rewriting.of(RangeRequest.parser(), OrderedReads::ordered);

  /// The request rewriting of each method, by name.
  static final Map<String, UnaryOperator<byte[]>> METHODS =
      Map.of(
          "etcdserverpb.KV/Range", RANGE,
          "etcdserverpb.KV/RangeStream", RANGE,
          "etcdserverpb.KV/Txn", Rewriting.of(TxnRequest.parser(), OrderedReads::ordered));

  private OrderedReads() {}

  private static RangeRequest ordered(RangeRequest range) {
    return range.toBuilder().clearSerializable().build();
  }

  /// A txn with a nested txn goes through the log anyway.
  private static TxnRequest ordered(TxnRequest txn) {
    TxnRequest.Builder ordered = txn.toBuilder();
    Stream.concat(ordered.getSuccessBuilderList().stream(), ordered.getFailureBuilderList().stream())
        .filter(RequestOp.Builder::hasRequestRange)
        .forEach(op -> op.getRequestRangeBuilder().clearSerializable());
    return ordered.build();
  }
}
