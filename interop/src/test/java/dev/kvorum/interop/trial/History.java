package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.rig.Node;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.sim.model.Operation;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.request.Request;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// All that clients asked, and what they heard: done, or nothing that says whether it was. Any thread may ask.
///
/// No request here can be refused by the state, so every error leaves open what became of it.
final class History {
  private final long begunNanos = System.nanoTime();
  private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
  private final AtomicLong values = new AtomicLong();
  private final Map<Integer, String> errors = new ConcurrentHashMap<>();
  private volatile boolean isAbbreviated;

  /// Since the history began.
  long nowNanos() {
    return System.nanoTime() - begunNanos;
  }

  /// A unique value, which identifies a write.
  ByteString freshValue(int client) {
    return ByteString.copyFromUtf8("c" + client + "-" + values.incrementAndGet());
  }

  List<Operation> operations() {
    return List.copyOf(operations);
  }

  /// Whether a value is recorded without its [Padding].
  boolean isAbbreviated() {
    return isAbbreviated;
  }

  /// The last error that the client got.
  String error(int client) {
    return errors.getOrDefault(client, "none");
  }

  private static KVGrpc.KVBlockingStub keys(Channel channel, long timeoutMillis) {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
  }

  /// @return null when nothing came that says whether it was done; so with all that follow
  @Nullable Answer put(int client, Node node, PutRequest put, long timeoutMillis) {
    return put(client, node.channel(), put, timeoutMillis);
  }

  @Nullable Answer put(int client, Channel channel, PutRequest put, long timeoutMillis) {
    PutRequest recorded = put.toBuilder().setValue(Padding.abbreviate(put.getValue())).build();
    if (!recorded.equals(put)) {
      isAbbreviated = true;
    }
    return ask(client, RequestCodec::decodePut, recorded, () -> keys(channel, timeoutMillis).put(put));
  }

  @Nullable Answer range(int client, Node node, RangeRequest range, long timeoutMillis) {
    return range(client, node.channel(), range, timeoutMillis);
  }

  @Nullable Answer range(int client, Channel channel, RangeRequest range, long timeoutMillis) {
    return ask(
        client, RequestCodec::decodeRange, range, () -> Padding.abbreviate(keys(channel, timeoutMillis).range(range)));
  }

  @Nullable Answer delete(int client, Node node, DeleteRangeRequest delete, long timeoutMillis) {
    return ask(
        client, RequestCodec::decodeDeleteRange, delete, () -> keys(node.channel(), timeoutMillis).deleteRange(delete));
  }

  @Nullable Answer txn(int client, Node node, TxnRequest txn, long timeoutMillis) {
    return ask(client, RequestCodec::decodeTxn, txn, () -> keys(node.channel(), timeoutMillis).txn(txn));
  }

  @Nullable Answer grant(int client, Node node, LeaseGrantRequest grant, long timeoutMillis) {
    return ask(
        client,
        _ -> new Request.LeaseGrant(grant.getTTL(), grant.getID()),
        grant,
        () ->
            LeaseGrpc.newBlockingStub(node.channel())
                .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
                .leaseGrant(grant));
  }

  /// How the judge reads a request's bytes.
  private interface Decoder {
    Request decode(byte[] message) throws WireFormatException;
  }

  private @Nullable Answer ask(int client, Decoder decoder, MessageLite message, Supplier<MessageLite> call) {
    Request request;
    try {
      request = decoder.decode(message.toByteArray());
    } catch (WireFormatException e) {
      throw new IllegalArgumentException("a request that is none", e);
    }
    long asked = nowNanos();
    try {
      Answer answer = Answer.decode(request, call.get().toByteArray());
      operations.add(new Operation(client, request, asked, nowNanos(), answer));
      return answer;
    } catch (StatusRuntimeException e) {
      errors.put(client, String.valueOf(e.getMessage()));
      if (!(request instanceof Request.Range)) {
        operations.add(Operation.unknown(client, request, asked));
      }
      return null;
    }
  }
}
