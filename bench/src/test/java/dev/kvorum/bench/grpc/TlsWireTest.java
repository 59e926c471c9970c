package dev.kvorum.bench.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.bench.load.Template;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.TlsFiles;
import dev.kvorum.rig.TrustAll;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsWireTest {
  @TempDir Path directory;
  private final Set<String> tokens = new ConcurrentSkipListSet<>();

  /// Answers with the key as the value.
  private static final class Echo extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      answer.onNext(RangeResponse.newBuilder().addKvs(KeyValue.newBuilder().setValue(request.getKey())).build());
      answer.onCompleted();
    }
  }

  /// Records the identity of each call.
  private final class Doorman implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      tokens.add(String.valueOf(headers.get(Node.TOKEN)));
      return next.startCall(call, headers);
    }
  }

  @Test
  void whatIsSaidArrivesWholeHoweverMuchItIsAndWithTheToken() throws Exception {
    TlsFiles files = TlsFiles.selfSigned(directory);
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .useTransportSecurity(files.certificate().toFile(), files.privateKey().toFile())
            .maxInboundMessageSize(64 << 20)
            .addService(new Echo())
            .intercept(new Doorman())
            .build()
            .start();
    try (LoadLoop loop = new LoadLoop(new Endpoint(server.getPort(), TrustAll.context(), "t0ken"))) {
      Http2Connection connection = loop.connect();
      for (int size : new int[] {1, 1_000, 2_000_000, 16_384, 7}) {
        byte[] key = new byte[size];
        new Random(size).nextBytes(key);
        RangeRequest request = RangeRequest.newBuilder().setKey(ByteString.copyFrom(key)).build();
        byte[] answer = loop.call(connection, Template.RANGE, request.toByteArray());
        assertThat(RangeResponse.parseFrom(answer).getKvs(0).getValue().toByteArray()).isEqualTo(key);
      }
    } finally {
      server.shutdownNow();
    }
    assertThat(tokens).containsExactly("t0ken");
  }
}
