package dev.kvorum.server.peer;

import dev.kvorum.env.Clock;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.PeerLinks;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether another member is within reach, as far as anything sent to it shows. Any thread.
final class PeerStatus {
  private static final Logger LOG = LoggerFactory.getLogger(PeerStatus.class);

  private final String local;
  private final String remote;
  private final Clock clock;
  private final EtcdMetrics metrics;
  private final AtomicLong activeSince = new AtomicLong(PeerLinks.INACTIVE);
  private volatile boolean ended;

  PeerStatus(String local, String remote, Clock clock, EtcdMetrics metrics) {
    this.local = local;
    this.remote = remote;
    this.clock = clock;
    this.metrics = metrics;
  }

  void reached() {
    if (!ended
        && activeSince.get() == PeerLinks.INACTIVE
        && activeSince.compareAndSet(PeerLinks.INACTIVE, clock.nanos())) {
      metrics.activePeers.labels(local, remote).increment();
      LOG.atInfo().addKeyValue("peer-id", remote).log("peer became active");
    }
  }

  /// @param action what could not be done: `dial`, `write`, `read`
  /// @param channel by which way, as etcd calls it
  void failed(String action, String channel, @Nullable Throwable why) {
    String reason = why == null ? "no answer" : why.getMessage();
    String error = "failed to " + action + " " + remote + " on " + channel + " (" + reason + ")";
    if (activeSince.getAndSet(PeerLinks.INACTIVE) == PeerLinks.INACTIVE) {
      LOG.atDebug().addKeyValue("peer-id", remote).addKeyValue("error", error).log("peer deactivated again");
      return;
    }
    metrics.activePeers.labels(local, remote).decrement();
    metrics.disconnectedPeers.labels(local, remote).increment();
    LOG.atWarn()
        .addKeyValue("peer-id", remote)
        .addKeyValue("error", error)
        .log("peer became inactive (message send to peer failed)");
  }

  /// Ends the link. Later changes are not logged.
  void end() {
    ended = true;
    if (activeSince.getAndSet(PeerLinks.INACTIVE) != PeerLinks.INACTIVE) {
      metrics.activePeers.labels(local, remote).decrement();
    }
  }

  /// On the member's clock, or [PeerLinks#INACTIVE].
  long activeSinceNanos() {
    return activeSince.get();
  }

  boolean isActive() {
    return activeSince.get() != PeerLinks.INACTIVE;
  }
}
