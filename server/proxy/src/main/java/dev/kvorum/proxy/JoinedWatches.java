package dev.kvorum.proxy;

import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.member.metrics.EtcdMetrics;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.netty.util.concurrent.EventExecutor;
import java.util.HashMap;
import java.util.Map;

/// Lets all clients that watch the same keys share one upstream watch.
///
/// Only watches from the current revision are shared. A watch from a past revision gets its own upstream watch, and so
/// does a client that reads too slowly. A client with a token also gets its own, because only the members can check its
/// permissions and its expiry. When a member is lost, its watch streams end, and the clients reopen them. When
/// a member sends its clients away, the proxy resumes the watches itself.
///
/// Owned by one loop.
final class JoinedWatches implements ServerCallHandler<byte[], byte[]> {
  static final String METHOD = "etcdserverpb.Watch/Watch";

  private final Members members;
  private final Rewriting rewriting;
  private final EtcdMetrics metrics;
  private final EventExecutor home;
  private final Map<Subject, SharedWatch> shared = new HashMap<>();

  /// The watched keys, and the metadata of the watching client.
  private record Subject(ClientMetadata metadata, WatchCreateRequest keys) {}

  JoinedWatches(Members members, Rewriting rewriting, EtcdMetrics metrics, EventExecutor home) {
    this.members = members;
    this.rewriting = rewriting;
    this.metrics = metrics;
    this.home = home;
  }

  @Override
  public ServerCall.Listener<byte[]> startCall(ServerCall<byte[], byte[]> client, Metadata headers) {
    client.sendHeaders(new Metadata());
    return new ClientWatches(this, home, client, headers);
  }

  /// Subscribes `follower` to the keys of `asked`.
  void join(Follower follower, WatchCreateRequest asked) {
    WatchCreateRequest keys = asked.toBuilder().clearWatchId().build();
    ClientMetadata metadata = ClientMetadata.of(follower.stream().headers());
    if (asked.getStartRevision() != 0 || asked.getFragment() || metadata.token() != null) {
      open(follower, keys);
      return;
    }
    Subject subject = new Subject(metadata, keys);
    SharedWatch watch = shared.get(subject);
    if (watch == null) {
      watch = new SharedWatch(this, keys, rewriting, () -> shared.remove(subject));
      shared.put(subject, watch);
      watch.start(follower.stream().headers());
    }
    watch.add(follower);
  }

  /// Opens a watch for `follower` alone.
  void open(Follower follower, WatchCreateRequest keys) {
    SharedWatch own = new SharedWatch(this, keys, rewriting, () -> {});
    own.start(follower.stream().headers());
    own.add(follower);
  }

  ClientCall<byte[], byte[]> call() {
    return members.call(ForwardedCalls.method(METHOD), CallOptions.DEFAULT);
  }

  EtcdMetrics metrics() {
    return metrics;
  }

  EventExecutor home() {
    return home;
  }
}
