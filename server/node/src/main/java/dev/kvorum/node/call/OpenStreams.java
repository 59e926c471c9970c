package dev.kvorum.node.call;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.host.Outage;
import dev.kvorum.member.watch.ResumingClient;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The streams that are being served. Thread-safe.
///
/// A stopping server ends each stream with a status that makes the client try another member. A closed connection would
/// look like a cancellation, which ends a watch permanently.
///
/// A watch on a member that cannot serve would be silent. So the streams that [SendAway] chooses also end when the
/// member sends clients away. As in etcd, the streams of clients that require a leader end when the member has lost its
/// leader.
final class OpenStreams {
  private final Set<ServedCall<?>> open = ConcurrentHashMap.newKeySet();
  private final Set<ServedCall<?>> requiringLeader = ConcurrentHashMap.newKeySet();
  private final SendAway policy;
  private volatile @Nullable EtcdException ending;

  /// The outage for which clients are being sent away.
  private volatile @Nullable Outage sendingAway;

  OpenStreams(SendAway policy) {
    this.policy = policy;
  }

  SendAway policy() {
    return policy;
  }

  /// Ends `stream` at once if the server is already stopping, or is sending clients away.
  void add(ServedCall<?> stream, boolean requiresLeader) {
    open.add(stream);
    if (requiresLeader) {
      requiringLeader.add(stream);
    }
    EtcdException why = ending;
    Outage outage = sendingAway;
    if (why != null) {
      stream.refuse(why);
    } else if (outage != null && isStoppedBy(outage, stream)) {
      stream.refuse(outage.refusal());
    }
  }

  /// The response has started, and the rest of it needs no leader.
  void responseStarted(ServedCall<?> stream) {
    requiringLeader.remove(stream);
  }

  void remove(ServedCall<?> stream) {
    open.remove(stream);
    requiringLeader.remove(stream);
  }

  void leaderLost() {
    requiringLeader.forEach(stream -> stream.refuse(EtcdException.of(EtcdError.NO_LEADER)));
  }

  /// Ends the streams that `outage` makes useless, and refuses such streams until [#admit].
  ///
  /// @param whenEnded runs for each stream that ends, on any thread
  void sendAway(Outage outage, Runnable whenEnded) {
    sendingAway = outage;
    for (ServedCall<?> stream : open) {
      if (isStoppedBy(outage, stream)) {
        stream.sendAway(outage == Outage.DAMAGED ? null : clientOf(stream), outage.refusal(), whenEnded);
      }
    }
  }

  void admit() {
    sendingAway = null;
  }

  /// A snapshot of undamaged data goes on: it may be the backup of a cluster that has lost its quorum.
  private boolean isStoppedBy(Outage outage, ServedCall<?> stream) {
    RpcMethod method = stream.endpoint.method();
    if (method.isHealth()) {
      return false;
    }
    boolean isUseless = method.isRenewal() ? outage.stopsRenewals() : method.isEndless();
    return outage == Outage.DAMAGED || isUseless && clientOf(stream) != null;
  }

  private @Nullable ResumingClient clientOf(ServedCall<?> stream) {
    return policy.clientOf(stream.endpoint.method(), stream.call);
  }

  /// Ends the present streams and all later ones.
  void endAll(EtcdException why) {
    ending = why;
    open.forEach(stream -> stream.refuse(why));
  }
}
