package dev.kvorum.member.placement;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.placementpb.PlacementReport;
import dev.kvorum.env.GoDuration;
import dev.kvorum.env.World;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.LeaderTransfers;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.consensus.Stalls;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.peer.PeerMonitor;
import dev.kvorum.member.placement.PlacementRules.Decision;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the [PlacementRules], and chooses the target of each leader transfer. Owned by the raft loop.
///
/// A move must have been due for the patience of its [Reason], and must wait for the pause after the last one.
public final class Placement implements LeaderTransfers.Successors, PeerMonitor.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Placement.class);

  private final long memberId;
  private final World world;
  private final MemberConfig config;
  private final RaftLoop raftLoop;
  private final OwnState own;
  private final HealingLog healingLog;
  private final TransferHistory history;
  private final Observer observer;
  private @Nullable Due due;
  private long dueSinceNanos;
  private boolean isMoving;
  private volatile PlacementStatus status = new PlacementStatus("", Collections.emptyMap());

  private record Due(long term, long target, Reason reason) {}

  public Placement(
      long memberId, MemberContext context, MemberConfig config, RaftLoop raftLoop, OwnState own,
      PeerMonitor peers, HealingLog healingLog) {
    this.memberId = memberId;
    this.world = context.world();
    this.config = config;
    this.raftLoop = raftLoop;
    this.own = own;
    this.healingLog = healingLog;
    this.history = new TransferHistory(world.clock(), config.raft().electionNanos());
    this.observer = new Observer(memberId, context, config, raftLoop, own, peers, history);
  }

  /// Any thread; answered on the raft loop.
  public void report(Reply<PlacementReport> reply) {
    if (!raftLoop.loop().offer(() -> reply.complete(observer.report()))) {
      reply.refuse(EtcdException.of(EtcdError.TOO_MANY_REQUESTS));
    }
  }

  /// On the raft loop.
  public PlacementReport report() {
    return observer.report();
  }

  /// Any thread.
  public PlacementStatus status() {
    return status;
  }

  /// Like [LeaderTransfers#transferTo], for `move-leader`. Priorities do not undo it. Any thread.
  public void moveForOperator(long target, Runnable done, Consumer<EtcdException> refused) {
    raftLoop.loop().execute(
        () -> {
          if (raftLoop.status().leader()) {
            record(target, Reason.OPERATOR, "an operator asked for that");
          }
          raftLoop.transfers().transferTo(target, LeaderTransfers.Ttls.WHOLE, done, refused);
        });
  }

  @Override
  public long forStop() {
    long target = observer.rules().successor().map(Voter::id).orElse(0L);
    if (target != 0) {
      record(target, Reason.STOP, "it was stopped");
    }
    return target;
  }

  @Override
  public void roundBegins() {
    String whyLeader = raftLoop.status().leader() ? origin() + follow(observer.rules().decide()) : "";
    status = new PlacementStatus(whyLeader, status.transfers());
    observer.nextRound();
  }

  @Override
  public void reported(PlacementReport report) {
    observer.take(report);
    if (raftLoop.status().leader() && raftLoop.stalls().present() != null) {
      follow(observer.rules().decide()); // at the next round, the report would be too old to show anything
    }
  }

  private String origin() {
    String why = history.transferTo(memberId, raftLoop.status().term()).getWhy();
    return why.isEmpty() ? "It was elected." : why;
  }

  /// @return the rest of [PlacementStatus#whyLeader]
  private String follow(Decision decision) {
    return switch (decision) {
      case Decision.Stay(String why) -> {
        due = null;
        yield why.isEmpty() ? "" : " " + Character.toUpperCase(why.charAt(0)) + why.substring(1) + ".";
      }
      case Decision.Move move -> {
        boolean isBusy = isMoving || raftLoop.transfers().isTransferring();
        if (move.reason() == Reason.HUNG_DISK) {
          leaveStall(move);
        } else if (hasBeenDue(move) && history.allows(move.reason()) && !isBusy) {
          begin(move);
        }
        String when = history.allows(move.reason()) || isMoving ? "soon" : "after a pause between transfers";
        yield " It hands over to " + move.target().describe() + " " + when + " (" + move.reason().label() + ").";
      }
    };
  }

  /// The target is known to be fast, so a transfer that takes an election timeout has failed.
  private void leaveStall(Decision.Move move) {
    LeaderTransfers leadership = raftLoop.transfers();
    Stalls.Stall stall = Objects.requireNonNull(raftLoop.stalls().present());
    long ageNanos = history.ageNanos(Reason.HUNG_DISK);
    boolean hasResigned = history.unfinished(raftLoop.status().term()).getReason().equals(Reason.HUNG_DISK.label());
    if (hasResigned && ageNanos <= stall.nanos()) { // and not during an earlier stall
      if (ageNanos >= config.raft().electionNanos()) {
        leadership.stepDown();
      }
    } else if (history.allows(Reason.HUNG_DISK) && !leadership.isTransferring()) {
      LOG.atWarn()
          .addKeyValue("part", stall.part())
          .addKeyValue("took", Duration.ofNanos(stall.nanos()))
          .log("the disk of this leader hangs; it stops leading");
      record(move.target().id(), move.reason(), move.why());
      leadership.resign(move.target().id());
    }
  }

  /// The patience runs only as far as the target's reports go: in an old one, it still reaches a member that has died.
  private boolean hasBeenDue(Decision.Move move) {
    Due now = new Due(raftLoop.status().term(), move.target().id(), move.reason());
    if (!now.equals(due)) {
      due = now;
      dueSinceNanos = world.clock().nanos();
    }
    long patienceNanos = move.reason().patience * config.raft().electionNanos();
    return patienceNanos == 0 || observer.reportedUntilNanos(move.target().id()) - dueSinceNanos >= patienceNanos;
  }

  private void begin(Decision.Move move) {
    isMoving = true;
    record(move.target().id(), move.reason(), move.why());
    if (move.reason() == Reason.SLOW_DISK && observer.diskOf(move.target().id()) instanceof DiskSpeed.Faster speed) {
      reportSlowDisk(move.target().describe(), speed);
    }
    raftLoop.transfers().transferTo(
        move.target().id(),
        LeaderTransfers.Ttls.REMAINING,
        () -> isMoving = false,
        why -> {
          isMoving = false;
          LOG.atWarn().addKeyValue("error", why.text()).log("leadership transfer failed");
        });
  }

  private void record(long target, Reason reason, String why) {
    ClusterMember self = own.membership().member(memberId);
    String name = self == null ? "The leader before" : "The leader before, " + self.describe() + ",";
    long term = raftLoop.status().term();
    if (target == memberId) {
      history.begun(target, term, reason, "An operator chose it.");
      return;
    }
    history.begun(target, term + 1, reason, name + " handed over because " + why + ".");
    status = status.withTransfer(reason);
    LOG.atInfo()
        .addKeyValue("transferee-member-id", MemberIds.toHex(target))
        .addKeyValue("reason", reason.label())
        .addKeyValue("why", why)
        .log("this member gives its leadership away");
  }

  private void reportSlowDisk(String target, DiskSpeed.Faster speed) {
    Path directory = config.walDir();
    String device = world.disk().device(directory).map(name -> " (device " + name + ")").orElse("");
    healingLog.report(
        HealingStep.SLOW_LEADER,
        "a sync of the WAL in " + directory + device + " takes " + duration(speed.leaderNanos()) + ", but "
            + duration(speed.followerNanos()) + " on " + target,
        "leadership goes to " + target + ", and does not move for this reason again within "
            + duration(history.pauseNanos(Reason.SLOW_DISK)) + "; check the disk and the other programs that use it");
  }

  private static String duration(long nanos) {
    return GoDuration.format(nanos - nanos % TimeUnit.MICROSECONDS.toNanos(1));
  }
}
