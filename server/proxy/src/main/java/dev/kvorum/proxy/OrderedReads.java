package dev.kvorum.proxy;

import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.etcdserverpb.TxnResponse;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Makes all reads linearizable, so that no read returns an older revision than an earlier one.
final class OrderedReads {
  private static final UnaryOperator<byte[]> RANGE = Rewriting.of(RangeRequest.parser(), OrderedReads::ordered);
  private static final UnaryOperator<byte[]> NO_RESULTS =
      Rewriting.of(TxnResponse.parser(), response -> response.toBuilder().clearResponses().build());

  /// Whether the response of this call has the result of a range that the client has not asked for.
  private volatile boolean hasAddedRange;

  private OrderedReads() {}

  /// The rewriting for one call of `method`.
  static Rewriting forCall(String method) {
    return switch (method) {
      case "etcdserverpb.KV/Range", "etcdserverpb.KV/RangeStream" -> new Rewriting(RANGE, Rewriting.UNCHANGED);
      case "etcdserverpb.KV/Txn" -> {
        OrderedReads call = new OrderedReads();
        yield new Rewriting(Rewriting.of(TxnRequest.parser(), call::orderedTxn), call::withoutAddedRange);
      }
      default -> Rewriting.NONE;
    };
  }

  private static RangeRequest ordered(RangeRequest range) {
    return range.toBuilder().clearSerializable().build();
  }

  /// A txn with a nested txn goes through the log anyway.
  private TxnRequest orderedTxn(TxnRequest txn) {
    TxnRequest.Builder ordered = txn.toBuilder();
    if (txn.getSuccessCount() == 0 && txn.getFailureCount() == 0) {
      addOperation(ordered);
    }
    Stream.concat(ordered.getSuccessBuilderList().stream(), ordered.getFailureBuilderList().stream())
        .filter(RequestOp.Builder::hasRequestRange)
        .forEach(op -> op.getRequestRangeBuilder().clearSerializable());
    return ordered.build();
  }

  /// A member treats a txn without operations as serializable. The added operation needs no further permission.
  private void addOperation(TxnRequest.Builder txn) {
    RequestOp.Builder added = txn.addFailureBuilder();
    if (txn.getCompareCount() == 0) {
      added.setRequestTxn(TxnRequest.getDefaultInstance()); // never runs, because no condition can fail
    } else {
      Compare first = txn.getCompare(0);
      added.getRequestRangeBuilder().setKey(first.getKey()).setRangeEnd(first.getRangeEnd()).setCountOnly(true);
      hasAddedRange = true;
    }
  }

  private byte[] withoutAddedRange(byte[] response) {
    return hasAddedRange ? NO_RESULTS.apply(response) : response;
  }
}
