package dev.kvorum.junit;

import dev.kvorum.client.Etcd;
import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// One member of a test's cluster, and the faults that the test can give it. Safe for use by several threads.
///
/// A fault that the chosen server does not support aborts the test with an `org.opentest4j.TestAbortedException`.
/// Members that are programs support only [#stop], [#kill], [#restart] and, except on Windows, [#pause].
public final class EtcdMember {
  private final EtcdCluster cluster;
  private final String name;
  private @Nullable Etcd client;

  EtcdMember(EtcdCluster cluster, String name) {
    this.cluster = cluster;
    this.name = name;
  }

  public String name() {
    return name;
  }

  /// The member ID, as in etcd's member list.
  public long id() {
    return cluster.backend().id(name);
  }

  /// A client of this member alone. It is shared, and closed with the cluster.
  public synchronized Etcd client() {
    Backend backend = cluster.backend();
    if (client == null) {
      client = cluster.closeLater(backend.memberClient(name));
    }
    return client;
  }

  /// The loopback URL for gRPC and the JSON gateway. It stays the same over a restart.
  ///
  /// @throws IllegalStateException if the clock is manual
  public URI endpoint() {
    return cluster.backendWithSockets().endpoint(name);
  }

  /// False after [#stop] and [#kill], and after the member has stopped because of an error. A paused member is running.
  public boolean isRunning() {
    return cluster.backend().isRunning(name);
  }

  /// Whether the member considers itself the leader. A paused or cut-off member can be wrong, unlike
  /// [EtcdCluster#leader].
  public boolean isLeader() {
    return cluster.backend().isLeader(name);
  }

  /// Stops the member cleanly, as `SIGTERM` does.
  public void stop() {
    apply(MemberAction.STOP);
  }

  /// Ends the member without a clean stop, as `SIGKILL` does.
  public void kill() {
    apply(MemberAction.KILL);
  }

  /// Starts the member again with its data. A running member is stopped first. This waits until the member serves,
  /// unless the member is cut off or a quorum is down.
  public void restart() {
    apply(MemberAction.RESTART);
  }

  /// Freezes the member until [#resume], as `SIGSTOP` does. Its connections stay open.
  public void pause() {
    apply(MemberAction.PAUSE);
  }

  public void resume() {
    apply(MemberAction.RESUME);
  }

  /// Drops all messages between this member and the others until [#reconnect]. Clients still reach the member.
  public void cutOff() {
    apply(MemberAction.CUT_OFF);
  }

  public void reconnect() {
    apply(MemberAction.RECONNECT);
  }

  /// Fails every write to the member's disk until [#repairDisk]. Like etcd, the member stops at the first such write.
  public void fillDisk() {
    apply(MemberAction.FILL_DISK);
  }

  /// Delays each sync of the member's disk until [#repairDisk].
  public void slowDisk(Duration perSync) {
    cluster.backend().slowDisk(name, perSync);
  }

  /// Undoes [#fillDisk] and [#slowDisk]. A member that has stopped needs a [#restart], too.
  public void repairDisk() {
    apply(MemberAction.REPAIR_DISK);
  }

  private void apply(MemberAction action) {
    cluster.backend().apply(name, action);
  }

  @Override
  public String toString() {
    return name;
  }
}
