package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import dev.kvorum.sim.client.Watching;
import dev.kvorum.testing.Await;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A client that watches a prefix through one member after another, as they come and go. Its events are the whole
/// history of the prefix.
final class Watcher {
  private static final ByteString ALL = ByteString.copyFrom(new byte[] {0});
  private static final Metadata HAS_LEADER = new Metadata();

  static {
    // a member that has lost its leader ends the stream, and does not leave us without a word
    HAS_LEADER.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
  }

  private final Cluster cluster;
  private final SplittableRandom random;
  private final Watching watching;
  private volatile long seen;

  /// @param prefix empty for all keys
  /// @param revision the last one before the watch
  Watcher(String name, String prefix, long revision, Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    this.seen = revision;
    Bytes key = Bytes.wrap((prefix.isEmpty() ? ALL : ByteString.copyFromUtf8(prefix)).toByteArray());
    Bytes end = Bytes.wrap(endOf(prefix).toByteArray());
    this.watching = new Watching(name, key, end, false, false, false, false, revision + 1);
  }

  /// @param prefix ends with a slash, or is empty
  static ByteString endOf(String prefix) {
    return prefix.isEmpty() ? ALL : ByteString.copyFromUtf8(prefix.replaceFirst("/$", "0"));
  }

  /// The newest revision it was told of.
  long seen() {
    return seen;
  }

  /// What it was told, once it does not watch any more.
  Watching watching() {
    return watching;
  }

  /// Watches by one member until that ends it, is paused, or `whether` says no more.
  void follow(BooleanSupplier whether) throws InterruptedException {
    List<Node> up = cluster.up();
    if (up.isEmpty()) {
      Await.pause(20_000_000);
      return;
    }
    Node node = up.get(random.nextInt(up.size()));
    Watching.Stream stream = new Watching.Stream(node.toString(), seen + 1);
    watching.streams().add(stream);
    BlockingClientCall<WatchRequest, WatchResponse> call =
        WatchGrpc.newBlockingV2Stub(node.channel())
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(HAS_LEADER))
            .watch();
    try {
      WatchCreateRequest create =
          WatchCreateRequest.newBuilder()
              .setKey(ByteString.copyFrom(watching.key().array()))
              .setRangeEnd(ByteString.copyFrom(watching.end().array()))
              .setStartRevision(stream.from())
              .build();
      call.write(WatchRequest.newBuilder().setCreateRequest(create).build());
      while (whether.getAsBoolean() && node.isUp() && hear(call, stream)) {
        // all that comes
      }
    } catch (StatusException | StatusRuntimeException e) {
      Await.pause(100_000_000); // it goes on with another
    } finally {
      call.cancel("enough", null);
    }
  }

  /// Takes one response, or as long as one may take to come. @return whether there may be more
  private boolean hear(BlockingClientCall<WatchRequest, WatchResponse> call, Watching.Stream stream)
      throws InterruptedException, StatusException {
    @Nullable WatchResponse response;
    try {
      response = call.read(100, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return true;
    }
    if (response == null || response.getCancelReason().contains("auth")) { // a restarted member has lost its tokens
      return false;
    }
    stream.responses().add(Padding.abbreviate(response));
    if (response.getEventsCount() > 0) {
      seen = response.getEvents(response.getEventsCount() - 1).getKv().getModRevision();
    }
    return !response.getCanceled();
  }
}
