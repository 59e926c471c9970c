package dev.kvorum.member.placement;

import dev.kvorum.api.placementpb.Fitness;
import dev.kvorum.api.placementpb.PlacementQuery;
import dev.kvorum.api.placementpb.PlacementReport;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import dev.kvorum.member.config.RaftOptions;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.state.membership.ClusterMember;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Asks the other members for their reports, and so learns which links work and how long they take. Owned by the raft
/// loop.
///
/// A question does not wait for the one before, so a link that comes back is noticed at the next round.
final class LinkMonitor {
  static final PeerMethod<PlacementQuery, PlacementReport> REPORT =
      new PeerMethod<>("placement", PlacementQuery.parser(), PlacementReport.parser());

  static final int ROUNDS_PER_ELECTION = 2;

  /// A link is down after this many rounds without an answer.
  private static final int SILENT_ROUNDS = 3;

  /// A member without reports is asked once in this many rounds, because a question to etcd takes three requests.
  private static final int ROUNDS_WITHOUT_REPORTS = 6;

  private static final int ROUND_TRIPS_KEPT = 16;

  private final PeerLinks links;
  private final Loop loop;
  private final Clock clock;
  private final RaftOptions raft;
  private final Map<Long, Peer> peers = new TreeMap<>();
  private long rounds;

  private static final class Peer {
    /// Empty until the first answer.
    final Queue<Long> roundTrips = new ArrayDeque<>();
    long answeredNanos;
    long askedNanos;
    PlacementReport report = PlacementReport.getDefaultInstance();

    boolean makesReports() {
      return report.getFitness() != Fitness.NO_REPORTS;
    }
  }

  LinkMonitor(PeerLinks links, Loop loop, Clock clock, RaftOptions raft) {
    this.links = links;
    this.loop = loop;
    this.clock = clock;
    this.raft = raft;
  }

  /// @param onReport gets each report as it arrives
  void ask(List<ClusterMember> others, Consumer<PlacementReport> onReport) {
    peers.keySet().retainAll(others.stream().map(ClusterMember::id).toList());
    boolean asksAll = ++rounds % ROUNDS_WITHOUT_REPORTS == 0;
    List<ClusterMember> asked =
        others.stream()
            .filter(member -> peers.computeIfAbsent(member.id(), id -> new Peer()).makesReports() || asksAll)
            .toList();
    long askedNanos = clock.nanos();
    PeerQuestion<PlacementReport> question = REPORT.question(PlacementQuery.getDefaultInstance());
    Survey.Call<PlacementReport> call =
        (member, reply) -> links.ask(member.id(), question, raft.questionTimeoutNanos(), reply);
    Consumer<Survey.Answer<PlacementReport>> each =
        answer -> reportIn(answer).filter(report -> keep(report, askedNanos)).ifPresent(onReport);
    Survey.take(asked, call, loop, each, all -> {});
  }

  private static Optional<PlacementReport> reportIn(Survey.Answer<PlacementReport> answer) {
    long id = answer.member().id();
    return switch (answer) {
      case Survey.Given<PlacementReport> given -> Optional.of(given.value()).filter(one -> one.getMemberId() == id);
      case Survey.Missing<PlacementReport> missing ->
          Optional.of(PlacementReport.newBuilder().setMemberId(id).setFitness(Fitness.NO_REPORTS).build())
              .filter(none -> PeerMethods.isUnknownMethod(missing.why()));
    };
  }

  /// @return false if the member is gone, or the answer to a later question has come first
  private boolean keep(PlacementReport report, long askedNanos) {
    Peer peer = peers.get(report.getMemberId());
    if (peer == null || (!peer.roundTrips.isEmpty() && askedNanos - peer.askedNanos <= 0)) {
      return false;
    }
    peer.report = report;
    peer.askedNanos = askedNanos;
    peer.answeredNanos = clock.nanos();
    peer.roundTrips.add(Math.max(1, peer.answeredNanos - askedNanos));
    if (peer.roundTrips.size() > ROUND_TRIPS_KEPT) {
      peer.roundTrips.remove();
    }
    return true;
  }

  /// Whether an answer at that time shows that a link works now.
  boolean isRecent(long answeredNanos) {
    return clock.nanos() - answeredNanos <= SILENT_ROUNDS * raft.electionNanos() / ROUNDS_PER_ELECTION;
  }

  private boolean isUp(long id, Peer peer) {
    return !peer.roundTrips.isEmpty()
        && (isRecent(peer.answeredNanos) || !peer.makesReports())
        && links.activeSinceNanos(id) != PeerLinks.INACTIVE;
  }

  List<Link> links() {
    List<Link> all = new ArrayList<>();
    peers.forEach(
        (id, peer) -> all.add(new Link(id, isUp(id, peer), peer.roundTrips.stream().reduce(Math::min).orElse(0L))));
    return List.copyOf(all);
  }

  /// The report is empty unless the link is up.
  PlacementReport reportOf(long id) {
    Peer peer = peers.get(id);
    return peer != null && isUp(id, peer) ? peer.report : PlacementReport.getDefaultInstance();
  }

  /// A member that is out of reach counts as what it was when it last answered.
  boolean knowsMemberWithoutReports() {
    return peers.values().stream().anyMatch(peer -> !peer.makesReports());
  }
}
