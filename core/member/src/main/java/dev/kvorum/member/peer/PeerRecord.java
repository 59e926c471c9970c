package dev.kvorum.member.peer;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.placementpb.PlacementReport;
import dev.kvorum.member.peer.PeerState.Program;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Turns the answers of one other member into its [PeerState]. Owned by the loop of the [PeerMonitor].
final class PeerRecord {
  private static final int ROUND_TRIPS_KEPT = 16;

  /// The methods of the versions that announce none. Only the later of the two tells its limit of learners.
  private static final List<String> METHODS_WITHOUT_LEARNER_LIMIT =
      List.of(
          "activity", "backup", "compare", "defragment-claim", "facts", "join", "lease-details", "space", "status",
          "timeline", "watchers");

  private static final List<String> METHODS_WITH_LEARNER_LIMIT =
      Stream.concat(
              METHODS_WITHOUT_LEARNER_LIMIT.stream(), Stream.of("placement", "record", "relay-facts", "renew-leases"))
          .toList();

  private final long id;
  private final long clusterId;
  private final NoteExchange notes;

  /// Empty until the first answer.
  private final Queue<Long> roundTrips = new ArrayDeque<>();
  private Program program = Program.UNKNOWN;
  private List<String> methods = List.of();
  private @Nullable MemberStatus status;
  private boolean hasAnswered;
  private long appliedIndexMax;

  /// The numbers of the latest question, and of the latest that has ended.
  private long lastAsked;
  private long lastEnded;

  /// When the latest question that has ended was sent, or the like time of a later note. Null before the first.
  private @Nullable Long currentSinceNanos;
  /// When the latest note has arrived. Null before the first.
  private @Nullable Long toldNanos;

  private PlacementReport report = PlacementReport.getDefaultInstance();
  private long askedNanos;
  private long answeredNanos;

  PeerRecord(long id, long clusterId, NoteExchange notes) {
    this.id = id;
    this.clusterId = clusterId;
    this.notes = notes;
  }

  /// Null unless the member is known to run a Kvorum that reads notes or ignores them.
  @Nullable NoteExchange notes() {
    return program == Program.KVORUM ? notes : null;
  }

  void asked(long number) {
    lastAsked = number;
  }

  boolean hasOpenQuestion() {
    return lastAsked > lastEnded;
  }

  /// @return false if a later question has ended first, or a later note has come
  boolean ended(long number, long sentNanos) {
    boolean isLatest = number > lastEnded && advanceTo(sentNanos);
    lastEnded = Math.max(lastEnded, number);
    return isLatest;
  }

  /// @return false if a later question has ended first, or a later note has come
  boolean told(long sinceNanos, long nowNanos) {
    boolean isLatest = advanceTo(sinceNanos);
    if (isLatest) {
      toldNanos = nowNanos;
    }
    return isLatest;
  }

  private boolean advanceTo(long sinceNanos) {
    if (currentSinceNanos != null && sinceNanos - currentSinceNanos < 0) {
      return false;
    }
    currentSinceNanos = sinceNanos;
    return true;
  }

  /// Whether a note has given the status at that time or later.
  boolean hasToldSince(long nanos) {
    return toldNanos != null && toldNanos - nanos >= 0;
  }

  /// @return whether the running member has given the answer, and no other process at its URL
  boolean answered(MemberStatus answer) {
    status = answer;
    hasAnswered = true;
    if (program.countsAsEtcd()) {
      program = Program.UNKNOWN;
      report = PlacementReport.getDefaultInstance();
    }
    if (answer.getMemberId() != id || answer.getClusterId() != clusterId) {
      return false;
    }
    appliedIndexMax = Math.max(appliedIndexMax, answer.getAppliedIndex());
    if (answer.getPhase() != MemberStatus.Phase.RUNNING) {
      return false;
    }
    if (answer.getMethodsCount() > 0) {
      program = Program.KVORUM;
      methods = answer.getMethodsList();
    } else {
      program = Program.OLDER_KVORUM;
      methods = answer.hasLearnersMax() ? METHODS_WITH_LEARNER_LIMIT : METHODS_WITHOUT_LEARNER_LIMIT;
    }
    return true;
  }

  /// @return whether the refusal shows that the member runs, and counts as etcd
  boolean refused(EtcdException why) {
    hasAnswered = false;
    if (why.code() != GrpcCode.UNIMPLEMENTED) {
      return false;
    }
    program = PeerMethods.isNotForwarded(why) ? Program.BEHIND_PROXY : Program.ETCD;
    methods = List.of();
    return true;
  }

  /// @return false if the answer to a later question has come first
  boolean reported(PlacementReport latest, long sentNanos, long nowNanos) {
    if (!roundTrips.isEmpty() && sentNanos - askedNanos < 0) {
      return false;
    }
    report = latest;
    askedNanos = sentNanos;
    answeredNanos = nowNanos;
    roundTrips.add(Math.max(1, nowNanos - sentNanos));
    if (roundTrips.size() > ROUND_TRIPS_KEPT) {
      roundTrips.remove();
    }
    return true;
  }

  boolean serves(PeerMethod<?, ?> method) {
    return methods.contains(method.name());
  }

  /// Whether the member counts as etcd, and has said so since it was last connected.
  boolean isStillEtcd(long connectedSinceNanos) {
    return program.countsAsEtcd()
        && connectedSinceNanos != PeerLinks.INACTIVE
        && askedNanos - connectedSinceNanos >= 0;
  }

  /// @param recentNanos an answer before this time does not show that the link works
  PeerState state(boolean isConnected, long recentNanos) {
    boolean isUp =
        isConnected && !roundTrips.isEmpty() && (answeredNanos - recentNanos >= 0 || program.countsAsEtcd());
    Link link = new Link(id, isUp, roundTrips.isEmpty() ? 0 : Collections.min(roundTrips));
    return new PeerState(link, program, methods, status, hasAnswered, report, askedNanos, appliedIndexMax);
  }
}
