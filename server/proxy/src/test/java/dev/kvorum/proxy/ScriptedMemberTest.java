package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.RangeStreamResponse;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchProgressRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.proxy.ProxiedMember.Call;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Sequences that a real member gives only by chance.
class ScriptedMemberTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final long REVISION = 10;

  /// Each fits into the proxy's memory for responses, but not both.
  private static final List<Integer> VALUE_BYTES = List.of(3_200_000, 3_600_000);

  private final Server member;
  private final ProxiedMember proxy;

  ScriptedMemberTest() throws Exception {
    member =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new GrowingChunks())
            .addService(new LostAtFirstProgressRequest())
            .build()
            .start();
    proxy = new ProxiedMember("--endpoints=127.0.0.1:" + member.getPort(), "--namespace=ns/");
  }

  @AfterEach
  void stop() {
    try {
      proxy.close();
    } finally {
      member.shutdownNow();
    }
  }

  @Test
  void aStreamedListDoesNotWaitForItsOwnWindow() throws Exception {
    Call<RangeRequest, RangeStreamResponse> list =
        proxy.call(KVGrpc.getRangeStreamMethod()).sendLast(RangeRequest.newBuilder().setKey(KEY).build());

    for (int bytes : VALUE_BYTES) {
      assertThat(list.next().getRangeResponse().getKvs(0).getValue().size()).isEqualTo(bytes);
    }
    assertThat(list.end().getCode()).isEqualTo(Status.Code.OK);
  }

  @Test
  void aRequestForProgressOutlivesItsStreamToTheMember() throws Exception {
    Call<WatchRequest, WatchResponse> watch = proxy.call(WatchGrpc.getWatchMethod());
    watch.send(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build());
    assertThat(watch.next()).matches(WatchResponse::getCreated);

    watch.send(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build());

    assertThat(watch.next()).isEqualTo(response().build());
  }

  private static WatchResponse.Builder response() {
    return WatchResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(REVISION));
  }

  private static final class GrowingChunks extends KVGrpc.KVImplBase {
    @Override
    public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> responses) {
      for (int bytes : VALUE_BYTES) {
        ByteString value = ByteString.copyFrom(new byte[bytes]);
        KeyValue.Builder kv = KeyValue.newBuilder().setKey(request.getKey()).setValue(value);
        RangeResponse.Builder chunk = RangeResponse.newBuilder().addKvs(kv);
        responses.onNext(RangeStreamResponse.newBuilder().setRangeResponse(chunk).build());
      }
      responses.onCompleted();
    }
  }

  private static final class LostAtFirstProgressRequest extends WatchGrpc.WatchImplBase {
    private final AtomicBoolean wasAsked = new AtomicBoolean();

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          if (request.hasCreateRequest()) {
            responses.onNext(response().setCreated(true).setWatchId(request.getCreateRequest().getWatchId()).build());
          } else if (wasAsked.getAndSet(true)) {
            responses.onNext(response().setWatchId(-1).build());
          } else {
            responses.onError(Status.UNAVAILABLE.asException());
          }
        }

        @Override
        public void onError(Throwable why) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}
