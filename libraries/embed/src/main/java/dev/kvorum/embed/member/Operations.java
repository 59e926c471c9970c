package dev.kvorum.embed.member;

import dev.kvorum.embed.scheduling.ClusterScheduler;
import dev.kvorum.env.IoTask;
import dev.kvorum.member.Member;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// What an application does to a cluster: each operation gives commands and waits for their effect. Thread-safe, but
/// not for commands.
public final class Operations {
  private final HostedCluster cluster;
  private final ClusterScheduler scheduler;
  private final Quorum quorum;
  private final Duration timeout;
  private final long timeoutNanos;

  /// @param timeout for a start, and for the wait for a leader
  public Operations(HostedCluster cluster, Duration timeout) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.quorum = cluster.quorum();
    this.timeout = timeout;
    this.timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
  }

  private void command(IoTask change) throws IOException, InterruptedException {
    cluster.command(
        () -> {
          change.run();
          return true;
        });
  }

  /// With `auto`, a start waits for the other members. After the timeout it continues until the cluster is closed.
  private void startCommand(IoTask start) throws IOException, InterruptedException {
    CompletableFuture<Boolean> started =
        scheduler.submit(
            () -> {
              start.run();
              return true;
            });
    if (cluster.members().getFirst().joinsAutomatically()) {
      scheduler.pause(timeoutNanos, started);
      if (!started.isDone()) {
        throw new IOException("the member has not entered its cluster within " + timeout + "; its log says why");
      }
    }
    cluster.resultOf(started);
  }

  /// Starts all members and waits until they are ready.
  public void startAll() throws IOException, InterruptedException {
    startCommand(
        () -> {
          for (HostedMember member : cluster.members()) {
            member.start();
          }
        });
    awaitReplay();
    for (HostedMember member : cluster.members()) {
      requireOwnCluster(member);
    }
    awaitServing(() -> false);
    for (HostedMember member : cluster.members()) {
      if (member.plan().hasRemotePeers()) {
        requireOwnCluster(member); // only now has it replayed its log
      }
      if (!member.isRemoved() || !quorum.isPossible()) {
        requireNoFailure(member);
      }
    }
  }

  /// A directory whose other members are elsewhere would wait for them for ever.
  private void requireOwnCluster(HostedMember hosted) throws IOException {
    Member member = hosted.member();
    if (member == null) {
      return;
    }
    if (hosted.plan().hasRemotePeers()) {
      if (InitialCluster.contradicts(hosted.plan().config(), member)) {
        throw ofAnotherCluster(member, "initialCluster(...) names none of the others");
      }
    } else if (!quorum.hasMajority(member, any -> true)) {
      throw ofAnotherCluster(member, "to start the member among them, set listenPeerUrls(...)");
    }
  }

  private static IOException ofAnotherCluster(Member member, String hint) {
    List<String> voters =
        member.membership().voters().stream().map(voter -> voter.name() + "=" + voter.peerUrlsOrNone()).toList();
    return new IOException(
        "data directory " + member.config().dataDir() + " belongs to another cluster, with the members " + voters
            + "; " + hint);
  }

  private static void requireNoFailure(HostedMember member) throws IOException {
    IOException failure = member.failure();
    if (failure != null) {
      throw new IOException("member " + member.plan().name() + ": " + failure.getMessage(), failure);
    }
  }

  private void awaitReplay() throws InterruptedException {
    if (!cluster.members().getFirst().plan().hasRemotePeers()) {
      scheduler.runUntil(quorum::hasReplayed, timeoutNanos);
    }
  }

  /// Waits for all connected members, unless `givesUp`.
  private void awaitServing(BooleanSupplier givesUp) throws IOException, InterruptedException {
    if (cluster.members().size() > 1) {
      command(quorum::campaignIfLeaderless);
    }
    scheduler.runUntil(() -> notServing().isEmpty() || givesUp.getAsBoolean(), timeoutNanos);
    cluster.requireOpen();
    List<HostedMember> late = notServing();
    if (!late.isEmpty() && !givesUp.getAsBoolean()) {
      throw new IOException(whyLate(late.getFirst()));
    }
  }

  private List<HostedMember> notServing() {
    return cluster.members().stream().filter(member -> member.isConnected() && !member.isServing()).toList();
  }

  private String whyLate(HostedMember late) {
    Member member = late.member();
    String text = "member " + late.plan().name() + " is not ready after " + timeout;
    if (member == null || member.hasLeader()) {
      return text + ": it is still catching up; raise timeout(...)";
    }
    return late.plan().hasRemotePeers()
        ? text + ": it has no leader. Most members must be running and reachable, and data directory "
            + member.config().dataDir() + " must not belong to another cluster"
        : text + ": it has no leader";
  }

  /// A leader hands over first, which saves the others an election.
  public void stop(HostedMember hosted) throws IOException, InterruptedException {
    AtomicBoolean hasEnded = new AtomicBoolean(true);
    AtomicLong waitNanos = new AtomicLong();
    command(
        () -> {
          Member member = hosted.member();
          if (member != null && cluster.members().size() > 1 && quorum.leader() == hosted) {
            hasEnded.set(false);
            waitNanos.set(member.config().handOverNanosMax());
            member.handOver(() -> hasEnded.set(true));
          }
        });
    scheduler.waitUntil(hasEnded::get, waitNanos.get());
    command(hosted::stop);
  }

  public void kill(HostedMember member) throws IOException, InterruptedException {
    command(member::kill);
  }

  /// Waits until the member is ready only if that is possible.
  public void restart(HostedMember member) throws IOException, InterruptedException {
    stop(member);
    startCommand(
        () -> {
          member.stop(); // another thread may have restarted it
          member.start();
        });
    awaitReplay();
    awaitServing(() -> !member.isConnected() || !quorum.isPossible());
    requireNoFailure(member);
  }

  public void setPaused(HostedMember member, boolean paused) throws IOException, InterruptedException {
    command(() -> member.setPaused(paused));
  }

  public void setCutOff(HostedMember member, boolean cutOff) throws IOException, InterruptedException {
    command(() -> member.setCutOff(cutOff));
  }

  public void setLinkCut(HostedMember one, HostedMember other, boolean isCut) throws IOException, InterruptedException {
    command(
        () -> {
          one.setLinkCut(other, isCut);
          other.setLinkCut(one, isCut);
        });
  }

  public URI listen(HostedMember member) throws IOException, InterruptedException {
    if (cluster.hasManualClock()) {
      throw new IllegalStateException(
          "a cluster with a manual clock cannot listen, because sockets and their clients wait in real time");
    }
    URI url = cluster.command(member::listen);
    scheduler.waitUntil(() -> member.isServing() || !member.isConnected() || !quorum.isPossible(), timeoutNanos);
    return url;
  }

  /// With a manual clock, waits until all work that needs no time has been done.
  public void settle() throws InterruptedException {
    scheduler.waitUntil(() -> true, 0);
  }

  /// @throws IllegalStateException if no connected member in this process is the leader
  public HostedMember leader() throws InterruptedException {
    AtomicReference<@Nullable HostedMember> found = new AtomicReference<>();
    boolean waitsForElection = !cluster.members().getFirst().plan().hasRemotePeers();
    scheduler.waitUntil(
        () -> {
          found.set(quorum.leader());
          return found.get() != null || !quorum.isPossible() || !waitsForElection;
        },
        timeoutNanos);
    cluster.requireOpen();
    HostedMember leader = found.get();
    if (leader == null) {
      throw new IllegalStateException(waitsForElection ? whyNoLeader() : "the embedded member is not the leader");
    }
    return leader;
  }

  private String whyNoLeader() {
    if (!quorum.isPossible()) {
      return "there is no leader: most members are stopped, paused or cut off";
    }
    return cluster.hasManualClock()
        ? "there is no leader yet: advance the clock, so that an election can take place"
        : "there is no leader after " + timeout;
  }
}
