package dev.kvorum.proxy;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.proxy.PrefixRemoval.Type;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Restricts clients to the keys with a prefix, and hides that prefix from them.
final class Namespace {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final ByteString prefix;
  /// The exclusive end of the keys with the prefix.
  private final ByteString end;

  Namespace(String prefix) {
    this.prefix = ByteString.copyFromUtf8(prefix);
    this.end = behind(this.prefix);
  }

  /// The first key behind all that begin with `prefix`.
  private static ByteString behind(ByteString prefix) {
    byte[] end = prefix.toByteArray();
    for (int i = end.length - 1; i >= 0; i--) {
      if (end[i] != (byte) 0xff) {
        end[i]++;
        return ByteString.copyFrom(end, 0, i + 1);
      }
    }
    return ZERO;
  }

  /// The rewriting of each method, by name. Other methods have no keys.
  Map<String, Rewriting> methods() {
    return Map.of(
        "etcdserverpb.KV/Range",
        rewriting(RangeRequest.parser(), this::outer, Type.RANGE),
        "etcdserverpb.KV/RangeStream",
        rewriting(RangeRequest.parser(), this::outer, Type.RANGE_STREAM),
        "etcdserverpb.KV/Put",
        rewriting(PutRequest.parser(), this::outer, Type.PUT),
        "etcdserverpb.KV/DeleteRange",
        rewriting(DeleteRangeRequest.parser(), this::outer, Type.DELETE_RANGE),
        "etcdserverpb.KV/Txn",
        rewriting(TxnRequest.parser(), this::outer, Type.TXN),
        "etcdserverpb.Watch/Watch",
        rewriting(WatchRequest.parser(), this::outer, Type.WATCH),
        "etcdserverpb.Lease/LeaseTimeToLive",
        new Rewriting(UnaryOperator.identity(), Rewriting.of(LeaseTimeToLiveResponse.parser(), this::inner)));
  }

  private <Q extends MessageLite> Rewriting rewriting(Parser<Q> requests, Function<Q, MessageLite> outer, Type answer) {
    return new Rewriting(Rewriting.of(requests, outer), PrefixRemoval.from(answer, prefix.size()));
  }

  // ---- On the way to the cluster ----

  /// An empty key stays empty, so that the member refuses it.
  private ByteString key(ByteString inner) {
    return inner.isEmpty() ? inner : prefix.concat(inner);
  }

  private ByteString rangeEnd(ByteString inner) {
    return inner.isEmpty() ? inner : inner.equals(ZERO) ? end : prefix.concat(inner);
  }

  private RangeRequest outer(RangeRequest request) {
    return request.toBuilder().setKey(key(request.getKey())).setRangeEnd(rangeEnd(request.getRangeEnd())).build();
  }

  private PutRequest outer(PutRequest request) {
    return request.toBuilder().setKey(key(request.getKey())).build();
  }

  private DeleteRangeRequest outer(DeleteRangeRequest request) {
    return request.toBuilder().setKey(key(request.getKey())).setRangeEnd(rangeEnd(request.getRangeEnd())).build();
  }

  private TxnRequest outer(TxnRequest request) {
    TxnRequest.Builder outer = TxnRequest.newBuilder();
    for (Compare compare : request.getCompareList()) {
      outer.addCompare(
          compare.toBuilder().setKey(key(compare.getKey())).setRangeEnd(rangeEnd(compare.getRangeEnd())));
    }
    request.getSuccessList().forEach(op -> outer.addSuccess(outer(op)));
    request.getFailureList().forEach(op -> outer.addFailure(outer(op)));
    return outer.build();
  }

  private RequestOp outer(RequestOp op) {
    return switch (op.getRequestCase()) {
      case REQUEST_RANGE -> RequestOp.newBuilder().setRequestRange(outer(op.getRequestRange())).build();
      case REQUEST_PUT -> RequestOp.newBuilder().setRequestPut(outer(op.getRequestPut())).build();
      case REQUEST_DELETE_RANGE ->
          RequestOp.newBuilder().setRequestDeleteRange(outer(op.getRequestDeleteRange())).build();
      case REQUEST_TXN -> RequestOp.newBuilder().setRequestTxn(outer(op.getRequestTxn())).build();
      case REQUEST_NOT_SET -> op;
    };
  }

  private WatchRequest outer(WatchRequest request) {
    if (!request.hasCreateRequest()) {
      return request;
    }
    WatchCreateRequest create = request.getCreateRequest();
    ByteString key = create.getKey().isEmpty() ? ZERO : create.getKey(); // as etcd reads it
    WatchCreateRequest.Builder outer = create.toBuilder().setRangeEnd(rangeEnd(create.getRangeEnd()));
    return WatchRequest.newBuilder().setCreateRequest(outer.setKey(key(key))).build();
  }

  // ---- On the way back ----

  /// Hides the lease's keys outside the prefix.
  private LeaseTimeToLiveResponse inner(LeaseTimeToLiveResponse answer) {
    LeaseTimeToLiveResponse.Builder inner = answer.toBuilder().clearKeys();
    answer.getKeysList().stream()
        .filter(key -> key.startsWith(prefix))
        .forEach(key -> inner.addKeys(key.substring(prefix.size())));
    return inner.build();
  }
}
