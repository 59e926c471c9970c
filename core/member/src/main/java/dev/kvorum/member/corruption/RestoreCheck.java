package dev.kvorum.member.corruption;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.apply.DiskFailure;
import dev.kvorum.member.apply.Halt;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.bootstrap.StartupException;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.corruption.RestoreComparison.Result;
import dev.kvorum.member.maintenance.KeyHasher;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.member.read.ReadIndex;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.schema.Version;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops a member that has started from other data than the rest of its cluster. Owned by the apply loop.
///
/// A restore gives a member the same log as a new cluster has, so Raft cannot see that the data under the log differs.
/// The member therefore catches up, and then compares its keys with those of all other members. The check passes when
/// no member differs and a quorum has the same keys. ADR 11 gives the reasons.
public final class RestoreCheck {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreCheck.class);

  /// A member that restarts between two questions can appear to differ in one round.
  private static final int DIFFERING_ROUNDS = 3;

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final int BACKOFF_ROUNDS_MAX = 25;

  private final Clock clock;
  private final Loop loop;
  private final long timeoutNanos;
  private final long memberId;
  private final AppliedState state;
  private final ReadIndex readIndex;
  private final KeyHasher hasher;
  private final PeerLinks links;
  private final Halt halt;
  private final MemberDirectory directory;
  private final boolean founding;
  /// Null if the snapshot has none, or if an earlier start has applied entries on top of it.
  private final @Nullable Version snapshotsVersion;
  /// Whether the member was restored and has not passed the check yet.
  private boolean restored;
  private Runnable waiting = () -> {};
  private boolean isRefused;
  private int rounds;
  private int differingRounds;

  /// @param founding whether this start founds the cluster with an empty store
  /// @param hasApplied whether the store has an entry of any leader
  public RestoreCheck(
      World world,
      MemberConfig config,
      Loop applyLoop,
      long memberId,
      boolean founding,
      boolean hasApplied,
      AppliedState state,
      ReadIndex readIndex,
      KeyHasher hasher,
      PeerLinks links,
      Halt halt) {
    this.clock = world.clock();
    this.loop = applyLoop;
    this.timeoutNanos = config.requestTimeoutNanos();
    this.memberId = memberId;
    // An automatic founding draws random IDs, so no restored member can be in that cluster.
    this.founding = founding && !config.healing().autoJoin();
    this.snapshotsVersion = hasApplied ? null : state.clusterVersion();
    this.state = state;
    this.readIndex = readIndex;
    this.hasher = hasher;
    this.links = links;
    this.halt = halt;
    this.directory = new MemberDirectory(world.disk(), config);
    this.restored = directory.isRestoreUnchecked();
  }

  /// Call this once, when the member has caught up with its leader.
  public void begin() {
    if (restored) {
      LOG.info("comparing the restored keys with the other members before serving");
    }
    if (restored || founding) {
      round();
    }
  }

  /// Runs `serve` when the check allows it.
  ///
  /// A restored member waits for the check. A founding member differs only if the other members were restored. It
  /// serves during the check, so that the check does not delay the start of every new cluster.
  public void beforeServing(Runnable serve) {
    if (restored) {
      waiting = serve;
    } else {
      serve.run();
    }
  }

  /// The member has applied an entry that sets the cluster version.
  ///
  /// A leader proposes only a version that its store does not have. So an entry with the snapshot's own version was
  /// not written on top of this snapshot. That also shows a log whose second application leaves the keys equal, but
  /// not the users or the leases.
  public void clusterVersionSet(@Nullable Version version) {
    if (restored && version != null && version.equals(snapshotsVersion)) {
      refuse("the leader's log is older than this member's snapshot");
    }
  }

  /// A leader that remembers this member's earlier log makes Raft fail before the check begins. Any thread.
  public void explainRaftFailure() {
    if (directory.isRestoreUnchecked()) {
      LOG.error(
          "this member was restored from a snapshot, and its log does not fit. {}", MemberDirectory.RESTORE_REMEDY);
    }
  }

  private void round() {
    List<ClusterMember> others = state.membership().others(memberId);
    if (others.isEmpty()) {
      pass();
      return;
    }
    rounds = Math.min(rounds + 1, BACKOFF_ROUNDS_MAX);
    long begun = clock.nanos();
    hasher.hash(0, Reply.on(loop, own -> askAll(others, own, clock.nanos() - begun), this::retry));
  }

  /// @param hashNanos how long this member took to hash. The others hash as much, for several members at once.
  private void askAll(List<ClusterMember> others, KeyHash own, long hashNanos) {
    long hashTimeoutNanos = (timeoutNanos + 4 * hashNanos) * rounds;
    Survey.<KeyHash>take(
        others,
        (other, reply) -> ask(other.id(), own.hashRevision(), hashTimeoutNanos, reply),
        loop,
        survey -> readIndex.await(Caller.member(loop), () -> conclude(own, survey.answers()), this::retry));
  }

  /// The question about a downgrade is the only one of etcd's peer API that makes a member do a linearizable read.
  private void ask(long id, long revision, long hashTimeoutNanos, Reply<KeyHash> hashed) {
    PeerQuestion<KeyHash> hash = (peer, reply) -> peer.hashKv(Caller.LOCAL, revision, reply);
    Reply<Boolean> upToDate = Reply.on(loop, ignored -> links.ask(id, hash, hashTimeoutNanos, hashed), hashed::refuse);
    links.ask(id, (peer, reply) -> peer.isDowngrading(Caller.LOCAL, reply), timeoutNanos, upToDate);
  }

  private void conclude(KeyHash own, List<Survey.Answer<KeyHash>> answers) {
    RestoreComparison comparison;
    try (KvView view = state.view()) {
      comparison = new RestoreComparison(own, view.currentRevision(), view.compactRevision());
    }
    List<ClusterMember> different = membersWith(Result.DIFFERENT, comparison, answers);
    differingRounds = different.isEmpty() ? 0 : differingRounds + 1;
    if (differingRounds == DIFFERING_ROUNDS) {
      refuse("this member, at revision " + own.hashRevision() + ", has other keys than " + ids(different));
    } else if (!different.isEmpty()) {
      loop.schedule(PAUSE_NANOS, this::round);
    } else if (voters(membersWith(Result.SAME, comparison, answers)) + 1 > voters(state.membership().members()) / 2) {
      pass();
    } else {
      retry("no answer from " + ids(membersWith(Result.UNKNOWN, comparison, answers)));
    }
  }

  private void pass() {
    if (restored && !isRefused) {
      restored = false;
      mark(directory::clearRestore);
      LOG.info("the restored keys are the same as the cluster's");
      waiting.run();
    }
  }

  private void retry(EtcdException why) {
    retry(why.text());
  }

  private void retry(String reason) {
    if (restored) {
      LOG.atWarn().addKeyValue("reason", reason).log("waiting to compare the restored keys with a quorum");
    }
    loop.schedule(PAUSE_NANOS * rounds, this::round);
  }

  private void refuse(String finding) {
    isRefused = true;
    mark(directory::markRestoreRefused);
    String reason =
        "the members have not started from the same data: " + finding + ". " + MemberDirectory.RESTORE_REMEDY;
    halt.because("the comparison with the other members", new StartupException(reason));
  }

  @FunctionalInterface
  private interface Marking {
    void run() throws IOException;
  }

  private static void mark(Marking marking) {
    try {
      marking.run();
    } catch (IOException e) {
      throw new DiskFailure("record the result of the restore check", e);
    }
  }

  private static List<ClusterMember> membersWith(
      Result result, RestoreComparison comparison, List<Survey.Answer<KeyHash>> answers) {
    return answers.stream().filter(answer -> comparison.with(answer) == result).map(Survey.Answer::member).toList();
  }

  private static long voters(List<ClusterMember> members) {
    return members.stream().filter(member -> !member.isLearner()).count();
  }

  private static String ids(List<ClusterMember> members) {
    return members.stream().map(member -> MemberIds.toHex(member.id())).sorted().collect(Collectors.joining(", "));
  }
}
