package dev.kvorum.node.call;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.host.Outage;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The streams that are being served. Thread-safe.
///
/// A stopping server ends each stream with a status that makes the client try another member. A closed connection would
/// look like a cancellation, which ends a watch permanently.
///
/// A watch on a member that cannot serve would be silent. So streams also end when the member's [ServingStatus] sends
/// clients away, and the streams of clients that require a leader end when the member has lost its leader.
final class OpenStreams {
  private final Set<ServedCall<?>> open = ConcurrentHashMap.newKeySet();
  private final Set<ServedCall<?>> requiringLeader = ConcurrentHashMap.newKeySet();
  private volatile @Nullable EtcdException ending;

  /// The outage for which clients are being sent away.
  private volatile @Nullable Outage sendingAway;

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
  /// @return the number of ended streams
  int sendAway(Outage outage) {
    sendingAway = outage;
    List<ServedCall<?>> stopped = open.stream().filter(stream -> isStoppedBy(outage, stream)).toList();
    stopped.forEach(stream -> stream.sendAway(outage.refusal()));
    return stopped.size();
  }

  void admit() {
    sendingAway = null;
  }

  /// A snapshot of undamaged data goes on: it may be the backup of a cluster that has lost its quorum.
  private static boolean isStoppedBy(Outage outage, ServedCall<?> stream) {
    RpcMethod method = stream.endpoint.method();
    if (method.isRenewal()) {
      return outage.stopsRenewals();
    }
    return !method.isHealth() && (method.isEndless() || outage == Outage.DAMAGED);
  }

  /// Ends the present streams and all later ones.
  void endAll(EtcdException why) {
    ending = why;
    open.forEach(stream -> stream.refuse(why));
  }
}
