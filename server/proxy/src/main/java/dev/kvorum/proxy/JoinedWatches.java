package dev.kvorum.proxy;

import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.member.metrics.EtcdMetrics;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.netty.util.concurrent.EventExecutor;
import java.util.HashMap;
import java.util.Map;

/// Lets all clients that watch the same keys share one watch at a member. Owned by one loop.
///
/// A shared watch starts at the current revision, and travels on one of a few shared streams. A client's watch
/// ([Follower]) joins it if that skips no event. Otherwise the follower first catches up on the client's own stream to
/// a member, at the client's pace. For example, a shared watch was created at revision 10 and has delivered an event of
/// revision 14. A follower from revision 15 or later joins at once. A follower from revision 12 joins after its own
/// watch has delivered that event.
///
/// A follower without a start revision must not get a write that was acknowledged before it, and the shared watch may
/// not have delivered that write yet. So the follower first has a watch of its own, whose creation tells the revision.
///
/// A watch with a token stays on its client's stream, because only the members can check its permissions. So does a
/// watch with fragments.
///
/// Every interruption has the same remedy. When a member is lost, or events for a slow client are dropped, the follower
/// keeps only its revision, and is routed again.
final class JoinedWatches implements ServerCallAdapter.Handler {
  static final String METHOD = "etcdserverpb.Watch/Watch";

  /// Several, so that they spread over the members, and a large response delays only a part of the watches.
  private static final int SHARED_STREAMS = 4;

  /// A member may end a stream for a larger request.
  private static final int SHARED_REQUEST_BYTES_MAX = 960;

  private final Members members;
  private final Rewriting rewriting;
  private final EtcdMetrics metrics;
  private final ResponseMemory memory;
  private final EventExecutor home;
  private final SlowWatchers slowWatchers;
  private final Map<Subject, UpstreamWatch> watches = new HashMap<>();
  private final Map<Lane, UpstreamWatches> streams = new HashMap<>();
  private int turn;

  /// The watched keys, and the metadata of the watching client.
  private record Subject(ClientMetadata metadata, WatchCreateRequest keys) {}

  /// Identifies a shared stream.
  private record Lane(ClientMetadata metadata, int number) {}

  JoinedWatches(Members members, Rewriting rewriting, EtcdMetrics metrics, ResponseMemory memory, EventExecutor home) {
    this.members = members;
    this.rewriting = rewriting;
    this.metrics = metrics;
    this.memory = memory;
    this.home = home;
    this.slowWatchers = new SlowWatchers(memory.budget(), home);
  }

  @Override
  public ServerCall.Listener<byte[]> startCall(ServerCallAdapter client, Metadata headers) {
    client.sendHeaders();
    return new ClientWatches(this, client, headers);
  }

  /// Finds a source of events for a follower that has none.
  void route(Follower follower) {
    WatchCreateRequest keys = follower.keys();
    ClientMetadata metadata = follower.client().metadata();
    if (keys.getFragment() || metadata.token() != null || keys.getSerializedSize() > SHARED_REQUEST_BYTES_MAX) {
      follower.watchAlone();
      return;
    }
    Subject subject = new Subject(metadata, keys);
    UpstreamWatch watch = watches.get(subject);
    if (watch == null) {
      watch = nextStream(follower.client()).watch(keys, 0, () -> watches.remove(subject));
      watches.put(subject, watch);
      if (follower.startsNow()) {
        follower.follow(watch);
        return;
      }
    } else if (follower.startsNow()) {
      follower.follow(watch.stream().watch(keys, 0, () -> {}));
    }
    follower.approach(watch);
  }

  private UpstreamWatches nextStream(ClientWatches client) {
    turn = (turn + 1) % SHARED_STREAMS;
    return streams.computeIfAbsent(
        new Lane(client.metadata(), turn),
        lane -> new UpstreamWatches(this, client.headers(), null, () -> streams.remove(lane)));
  }

  Members members() {
    return members;
  }

  Rewriting rewriting() {
    return rewriting;
  }

  EtcdMetrics metrics() {
    return metrics;
  }

  ResponseMemory memory() {
    return memory;
  }

  SlowWatchers slowWatchers() {
    return slowWatchers;
  }

  EventExecutor home() {
    return home;
  }
}
