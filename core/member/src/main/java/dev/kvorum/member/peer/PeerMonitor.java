package dev.kvorum.member.peer;

import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StatusQuery;
import dev.kvorum.api.placementpb.Fitness;
import dev.kvorum.api.placementpb.PlacementQuery;
import dev.kvorum.api.placementpb.PlacementReport;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.config.RaftOptions;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.membership.ClusterMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Asks the other members how they are, and publishes a [PeerView]: which links work and how long they take, what each
/// member runs and serves, and its health and progress. Owned by the raft loop, which never waits for the disk.
///
/// A question does not wait for the one before, so a link that comes back is noticed at the next round. A member
/// without a connection gets one question at a time: a paused member, or a proxy before a cut link, queues the
/// connection of each question, and the member must serve them all when it is back.
public final class PeerMonitor {
  /// Every Kvorum since 0.2.0 answers it, also during its start.
  public static final PeerMethod<StatusQuery, MemberStatus> STATUS =
      new PeerMethod<>("status", StatusQuery.parser(), MemberStatus.parser());

  /// For a Kvorum that makes reports, but does not add them to its status.
  public static final PeerMethod<PlacementQuery, PlacementReport> REPORT =
      new PeerMethod<>("placement", PlacementQuery.parser(), PlacementReport.parser());

  public static final int ROUNDS_PER_ELECTION = 2;

  /// A link is down after this many rounds without an answer.
  private static final int SILENT_ROUNDS = 3;

  /// etcd is asked once in this many rounds while it stays connected, because a question to it takes three requests.
  private static final int ROUNDS_FOR_ETCD = 6;

  private final long clusterId;
  private final PeerLinks links;
  private final Loop loop;
  private final Clock clock;
  private final RaftOptions raft;
  private final Supplier<List<ClusterMember>> others;
  private final PeerQuestion<MemberStatus> question;
  private final Map<Long, PeerRecord> records = new TreeMap<>();
  private Listener listener = Listener.NONE;
  private long rounds;
  private long questions;
  private volatile PeerView view = PeerView.EMPTY;

  /// Called on the monitor's loop, when the view is up to date.
  public interface Listener {
    Listener NONE = new Listener() {};

    default void roundBegins() {}

    default void reported(PlacementReport report) {}
  }

  public PeerMonitor(
      long clusterId, PeerLinks links, Loop loop, Clock clock, MemberConfig config,
      Supplier<List<ClusterMember>> others) {
    this.clusterId = clusterId;
    this.links = links;
    this.loop = loop;
    this.clock = clock;
    this.raft = config.raft();
    this.others = others;
    this.question =
        STATUS.question(
            StatusQuery.newBuilder().addAllCallerPeerUrls(config.advertised().peer()).setWantsReport(true).build());
  }

  /// Any thread.
  public void start(Listener told) {
    loop.execute(
        () -> {
          listener = told;
          round();
        });
  }

  /// Any thread.
  public PeerView view() {
    return view;
  }

  /// Asks `members` now. Any thread.
  ///
  /// @param then runs on the monitor's loop, when the view has the answer or the failure of each
  public void refresh(List<ClusterMember> members, Runnable then) {
    loop.execute(() -> ask(members, then));
  }

  /// Whether an answer at that time shows that a link works now.
  public boolean isRecent(long answeredNanos) {
    return answeredNanos - recentNanos() >= 0;
  }

  public long roundNanos() {
    return raft.electionNanos() / ROUNDS_PER_ELECTION;
  }

  private long recentNanos() {
    return clock.nanos() - SILENT_ROUNDS * roundNanos();
  }

  private void round() {
    loop.schedule(roundNanos(), this::round);
    List<ClusterMember> members = others.get();
    records.keySet().retainAll(members.stream().map(ClusterMember::id).toList());
    rounds++;
    List<ClusterMember> asked = members.stream().filter(this::isDue).toList();
    publish();
    listener.roundBegins();
    ask(asked, () -> {});
  }

  private boolean isDue(ClusterMember member) {
    PeerRecord record = recordOf(member);
    long activeSinceNanos = links.activeSinceNanos(member.id());
    if (activeSinceNanos == PeerLinks.INACTIVE && record.hasOpenQuestion()) {
      return false;
    }
    return !record.isStillEtcd(activeSinceNanos) || rounds % ROUNDS_FOR_ETCD == 0;
  }

  private PeerRecord recordOf(ClusterMember member) {
    return records.computeIfAbsent(member.id(), id -> new PeerRecord(id, clusterId));
  }

  private void ask(List<ClusterMember> members, Runnable then) {
    long number = ++questions;
    members.forEach(member -> recordOf(member).asked(number));
    long sentNanos = clock.nanos();
    Survey.<MemberStatus>take(
        members, (member, reply) -> links.ask(member.id(), question, raft.questionTimeoutNanos(), reply), loop,
        answer -> keep(answer, number, sentNanos), all -> then.run());
  }

  private void keep(Survey.Answer<MemberStatus> answer, long number, long sentNanos) {
    ClusterMember member = answer.member();
    PeerRecord record = recordOf(member);
    if (!record.ended(number)) {
      return;
    }
    boolean runs =
        switch (answer) {
          case Survey.Given<MemberStatus> given -> record.answered(given.value());
          case Survey.Missing<MemberStatus> missing -> record.refused(missing.why());
        };
    if (!runs) {
      publish();
    } else if (answer instanceof Survey.Given<MemberStatus> given && given.value().hasReport()) {
      keep(member, given.value().getReport(), sentNanos);
    } else if (record.serves(REPORT)) {
      publish();
      askForReport(member);
    } else {
      keep(member, PlacementReport.newBuilder().setMemberId(member.id()).setFitness(Fitness.NO_REPORTS).build(),
          sentNanos);
    }
  }

  private void keep(ClusterMember member, PlacementReport report, long sentNanos) {
    if (report.getMemberId() == member.id() && recordOf(member).reported(report, sentNanos, clock.nanos())) {
      publish();
      listener.reported(report);
    }
  }

  private void askForReport(ClusterMember member) {
    long sentNanos = clock.nanos();
    links.ask(
        member.id(), REPORT.question(PlacementQuery.getDefaultInstance()), raft.questionTimeoutNanos(),
        Reply.on(loop, report -> keep(member, report, sentNanos), why -> {}));
  }

  private void publish() {
    long recentNanos = recentNanos();
    List<PeerState> all = new ArrayList<>();
    records.forEach(
        (id, record) -> all.add(record.state(links.activeSinceNanos(id) != PeerLinks.INACTIVE, recentNanos)));
    view = new PeerView(List.copyOf(all));
  }
}
