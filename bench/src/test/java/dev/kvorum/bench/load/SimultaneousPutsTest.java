package dev.kvorum.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.PutResponse;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.bench.grpc.Endpoint;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SimultaneousPutsTest {
  private static final int PUTS = 6;

  /// Answers only when it has a put for each key, and refuses the put of the first key.
  private static final class Service extends KVGrpc.KVImplBase {
    private final Map<ByteString, StreamObserver<PutResponse>> held = new HashMap<>();

    @Override
    public synchronized void put(PutRequest request, StreamObserver<PutResponse> answer) {
      held.put(request.getKey(), answer);
      if (held.size() == PUTS) {
        held.forEach(Service::answer);
      }
    }

    private static void answer(ByteString key, StreamObserver<PutResponse> answer) {
      if (key.equals(Template.key(0))) {
        answer.onError(Status.RESOURCE_EXHAUSTED.withDescription("full").asException());
      } else {
        answer.onNext(PutResponse.getDefaultInstance());
        answer.onCompleted();
      }
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      answer.onNext(RangeResponse.getDefaultInstance());
      answer.onCompleted();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, PUTS})
  void allPutsAreInFlightTogetherAndFailuresAreCounted(int connections) throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addService(new Service())
            .build()
            .start();
    try {
      SimultaneousPuts.Result result =
          new SimultaneousPuts(PUTS, 1_000_000, connections).send(Endpoint.plain(server.getPort()));
      assertThat(result.failed()).isEqualTo(1);
      assertThat(result.firstError()).isEqualTo("status 8, full");
    } finally {
      server.shutdownNow();
    }
  }
}
