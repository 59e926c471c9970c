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

/// Has clients that watch the same keys share one watch of a member, however many they are.
///
/// Those who ask for what comes from now on are joined. Who asks for the past has a watch of his own, and so has, from
/// where he stands, who reads too slowly for the others. Rights are the members' to judge, and a token may have run
/// out since it was last shown: so who shows one is on his own, too. When a member is lost, the streams of its watches
/// end, and clients begin them anew, as on a member.
///
/// All of it is owned by one loop.
final class JoinedWatches implements ServerCallHandler<byte[], byte[]> {
  static final String METHOD = "etcdserverpb.Watch/Watch";

  private final Members members;
  private final Rewriting rewriting;
  private final EtcdMetrics metrics;
  private final EventExecutor home;
  private final Map<Subject, SharedWatch> shared = new HashMap<>();

  /// What is watched, and as whom.
  private record Subject(Standing standing, WatchCreateRequest keys) {}

  JoinedWatches(Members members, Rewriting rewriting, EtcdMetrics metrics, EventExecutor home) {
    this.members = members;
    this.rewriting = rewriting;
    this.metrics = metrics;
    this.home = home;
  }

  @Override
  public ServerCall.Listener<byte[]> startCall(ServerCall<byte[], byte[]> client, Metadata headers) {
    ClientWatches stream = new ClientWatches(this, home, client, headers);
    client.sendHeaders(new Metadata());
    client.request(1);
    return stream;
  }

  /// Has `follower` told of what `asked` names.
  void join(Follower follower, WatchCreateRequest asked) {
    WatchCreateRequest keys = asked.toBuilder().clearWatchId().build();
    Standing standing = Standing.of(follower.stream().headers());
    if (asked.getStartRevision() != 0 || asked.getFragment() || standing.token() != null) {
      open(follower, keys);
      return;
    }
    Subject subject = new Subject(standing, keys);
    SharedWatch watch = shared.get(subject);
    if (watch == null) {
      watch = new SharedWatch(this, keys, call(), rewriting, () -> shared.remove(subject));
      shared.put(subject, watch);
      watch.start(follower.stream().headers());
    }
    watch.add(follower);
  }

  /// Opens a watch for `follower` alone.
  void open(Follower follower, WatchCreateRequest keys) {
    SharedWatch own = new SharedWatch(this, keys, call(), rewriting, () -> {});
    own.start(follower.stream().headers());
    own.add(follower);
  }

  private ClientCall<byte[], byte[]> call() {
    return members.call(ForwardedCalls.method(METHOD), CallOptions.DEFAULT);
  }

  EtcdMetrics metrics() {
    return metrics;
  }

  EventExecutor home() {
    return home;
  }
}
