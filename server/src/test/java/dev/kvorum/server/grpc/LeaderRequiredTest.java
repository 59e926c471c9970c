package dev.kvorum.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.member.call.StreamReply;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Clients that send `hasleader` would rather ask another member than one that has no leader.
class LeaderRequiredTest {
  private final AtomicBoolean hasLeader = new AtomicBoolean(true);
  private final OpenStreams streams = new OpenStreams();
  private final Gate gate =
      new Gate(hasLeader::get, () -> false, RpcObserver.NONE, CallTracer.NONE, streams, new RequestStats(0), 0);

  /// A call whose peer hears how it ends.
  private static final class Call<A> extends ServerCall<byte[], A> {
    private final MethodDescriptor<byte[], A> method;
    private @Nullable Status ended;

    Call(MethodDescriptor<byte[], A> method) {
      this.method = method;
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A message) {}

    @Override
    public void close(Status status, Metadata trailers) {
      ended = status;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<byte[], A> getMethodDescriptor() {
      return method;
    }
  }

  private static Metadata wanting(boolean leader) {
    Metadata headers = new Metadata();
    if (leader) {
      headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    }
    return headers;
  }

  private static void assertEndedForWantOfALeader(Call<?> call) {
    Status ended = Objects.requireNonNull(call.ended);
    assertThat(ended.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(ended.getDescription()).isEqualTo("etcdserver: no leader");
  }

  private Call<Object> unary(boolean wantsLeader) {
    Call<Object> call = new Call<>(RpcMethod.unary(KVGrpc.getRangeMethod().getFullMethodName()));
    UnaryHandler<byte[]> handler =
        new UnaryHandler<>(
            new RequestParser<>(bytes -> bytes, 100), gate, (request, caller, reply) -> reply.complete(Encoded.EMPTY));
    ServerCall.Listener<byte[]> listener = handler.startCall(call, wanting(wantsLeader));
    listener.onMessage(new byte[0]);
    listener.onHalfClose();
    return call;
  }

  private Call<Encoded> keepAlive(boolean wantsLeader) {
    Call<Encoded> call = new Call<>(RpcMethod.of(LeaseGrpc.getLeaseKeepAliveMethod()));
    new KeepAliveEndpoint<>(
            new RequestParser<>(LeaseKeepAliveRequest::parseFrom, 100), gate, (request, caller, reply) -> {})
        .startCall(call, wanting(wantsLeader));
    return call;
  }

  private Call<Encoded> answers(AtomicReference<StreamReply<Encoded>> opened) {
    Call<Encoded> call = new Call<>(RpcMethod.of(MaintenanceGrpc.getSnapshotMethod()));
    ServerStreamHandler<byte[]> handler =
        new ServerStreamHandler<>(
            new RequestParser<>(bytes -> bytes, 100), gate, (request, caller, reply) -> opened.set(reply));
    ServerCall.Listener<byte[]> listener = handler.startCall(call, wanting(true));
    listener.onMessage(new byte[0]);
    listener.onHalfClose();
    return call;
  }

  @Test
  void withoutALeaderNothingOfTheirsBegins() {
    assertThat(Objects.requireNonNull(unary(true).ended).isOk()).isTrue();
    hasLeader.set(false);
    assertThat(Objects.requireNonNull(unary(false).ended).isOk()).isTrue();
    assertEndedForWantOfALeader(unary(true));
    assertEndedForWantOfALeader(keepAlive(true));
    assertThat(keepAlive(false).ended).isNull();
  }

  @Test
  void theirStreamsEndWhenTheLeaderIsLostAndOthersLiveOn() {
    Call<Encoded> wants = keepAlive(true);
    Call<Encoded> does = keepAlive(false);
    streams.leaderLost();
    assertEndedForWantOfALeader(wants);
    assertThat(does.ended).isNull();
  }

  /// A backup under way needs no leader; a range that waits for one to confirm it does.
  @Test
  void anAnswerThatHasBegunIsNotCutOff() {
    AtomicReference<StreamReply<Encoded>> opened = new AtomicReference<>();
    Call<Encoded> waits = answers(opened);
    Call<Encoded> answered = answers(opened);
    Objects.requireNonNull(opened.get()).next(Encoded.EMPTY);
    streams.leaderLost();
    assertEndedForWantOfALeader(waits);
    assertThat(answered.ended).isNull();
  }
}
