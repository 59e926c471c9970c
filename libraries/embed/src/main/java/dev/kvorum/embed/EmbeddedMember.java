package dev.kvorum.embed;

import dev.kvorum.client.Etcd;
import dev.kvorum.embed.call.Route;
import dev.kvorum.embed.member.DiskFaults;
import dev.kvorum.embed.member.HostedCluster;
import dev.kvorum.embed.member.HostedMember;
import dev.kvorum.embed.member.Operations;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One member of a [Kvorum], and the faults that a test can inject. Thread-safe.
///
/// The member's data, its port, its cuts and the state of its disk outlast a restart. A pause does not.
public final class EmbeddedMember {
  private final HostedCluster cluster;
  private final Operations operations;
  private final HostedMember member;
  private final Route route;

  EmbeddedMember(HostedCluster cluster, Operations operations, HostedMember member) {
    this.cluster = cluster;
    this.operations = operations;
    this.member = member;
    this.route = HostedCluster.only(member);
  }

  /// As in the member list: `default` for a single member unless it has a name, and `member-1`, `member-2` and so on.
  public String name() {
    return member.plan().name();
  }

  /// The member ID, an unsigned number.
  public long id() {
    return member.id();
  }

  /// A shared client that calls only this member, also while the member is cut off.
  public Etcd client() {
    return cluster.clients().shared(route);
  }

  /// See [Kvorum#listen].
  public URI listen() {
    return KvorumException.call("open a port for " + name(), () -> operations.listen(member));
  }

  /// False after [#stop], [#kill] and [Kvorum#close], and after the member has stopped by itself.
  public boolean isRunning() {
    settle();
    return member.isRunning();
  }

  /// Whether the member considers itself the leader. A paused or cut-off member can be wrong: see [Kvorum#leader].
  public boolean isLeader() {
    settle();
    return member.isLeader();
  }

  private void settle() {
    KvorumException.run("ask " + name(), operations::settle);
  }

  /// Stops the member as `SIGTERM` stops etcd: a leader hands over first. Does nothing if the member is not running.
  public void stop() {
    KvorumException.run("stop " + name(), () -> operations.stop(member));
  }

  /// Ends the member as `kill -9` does: nothing more is written or sent. Does nothing if the member is not running.
  public void kill() {
    KvorumException.run("kill " + name(), () -> operations.kill(member));
  }

  /// Starts the member again with its data, after a [#stop] if it is running. Waits until the member is ready, unless
  /// it is cut off or most members of this process are down.
  ///
  /// @throws KvorumException if the start fails; or if the member is not ready in time, in which case it keeps trying
  public void restart() {
    KvorumException.run("restart " + name(), () -> operations.restart(member));
  }

  /// Freezes the member as `SIGSTOP` does. Requests and messages for it wait until [#resume].
  ///
  /// @throws IllegalStateException if the member is not running
  public void pause() {
    KvorumException.run("pause " + name(), () -> operations.setPaused(member, true));
  }

  public void resume() {
    KvorumException.run("resume " + name(), () -> operations.setPaused(member, false));
  }

  /// Drops all messages between this member and the others until [#reconnect]. Clients still reach it.
  ///
  /// @throws IllegalStateException if the member was built with listeners
  public void cutOff() {
    KvorumException.run("cut off " + name(), () -> operations.setCutOff(member, true));
  }

  public void reconnect() {
    KvorumException.run("reconnect " + name(), () -> operations.setCutOff(member, false));
  }

  /// Drops all messages between this member and `other`, in both directions, until [#restoreLink]. If one of the two
  /// leads, a member that reaches both takes over after a few election timeouts.
  ///
  /// @throws IllegalArgumentException unless `other` is another member of the same [Kvorum]
  public void cutLink(EmbeddedMember other) {
    setLinkCut("cut", other, true);
  }

  /// Undoes [#cutLink], whichever of the two members it was called on. [#reconnect] does not.
  public void restoreLink(EmbeddedMember other) {
    setLinkCut("restore", other, false);
  }

  private void setLinkCut(String verb, EmbeddedMember other, boolean isCut) {
    if (other == this || other.cluster != cluster) {
      throw new IllegalArgumentException("a link of " + name() + " must lead to another member of the same Kvorum");
    }
    KvorumException.run(
        verb + " the link between " + name() + " and " + other.name(),
        () -> operations.setLinkCut(member, other.member, isCut));
  }

  /// Fails every write with "No space left on device". Like etcd, the member stops at the first write that fails. For
  /// the `NOSPACE` alarm, set [Kvorum.Builder#quotaBackendBytes] instead.
  public void fillDisk() {
    changeDisk(DiskFaults::fill);
  }

  /// Makes every sync of a file take that much longer.
  public void slowDisk(Duration perSync) {
    if (perSync.isNegative()) {
      throw new IllegalArgumentException("the delay of a sync must not be negative: " + perSync);
    }
    changeDisk(faults -> faults.slow(TimeUnit.NANOSECONDS.convert(perSync)));
  }

  /// Undoes [#fillDisk] and [#slowDisk]. A member that has stopped needs a [#restart], too.
  public void repairDisk() {
    changeDisk(DiskFaults::repair);
  }

  /// Not a command, because a command may be waiting for the slow disk.
  private void changeDisk(Consumer<DiskFaults> change) {
    settle();
    cluster.requireOpen();
    change.accept(member.diskFaults());
  }

  @Override
  public String toString() {
    return name();
  }
}
