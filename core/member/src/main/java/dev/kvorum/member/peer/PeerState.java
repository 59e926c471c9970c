package dev.kvorum.member.peer;

import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.placementpb.PlacementReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the [PeerMonitor] knows of one other member. A member that is out of reach counts as what it was when it last
/// answered.
///
/// @param methods the names of the [PeerMethod]s that the member serves
/// @param status the last one from the member's peer URL, of any age. Another process may have given it.
/// @param hasAnswered whether `status` is the answer to the last question that has ended
/// @param lastReport of any age; empty if the member has made none
/// @param askedNanos when the question for `lastReport` was sent, so the report is at most that old
/// @param appliedIndexMax the highest that the member has told this process. Its log was durable that far.
public record PeerState(
    Link link, Program program, List<String> methods, @Nullable MemberStatus status, boolean hasAnswered,
    PlacementReport lastReport, long askedNanos, long appliedIndexMax) {

  /// What the member runs.
  public enum Program {
    UNKNOWN,
    /// Or a Kvorum before 0.2.0, which has no [PeerMethod] either.
    ETCD,
    /// Kvorum, behind a proxy that does not forward `/kvorum/`.
    BEHIND_PROXY,
    /// A Kvorum that does not announce its methods.
    OLDER_KVORUM,
    KVORUM;

    boolean countsAsEtcd() {
      return this == ETCD || this == BEHIND_PROXY;
    }
  }

  static PeerState unknown(long id) {
    return new PeerState(
        new Link(id, false, 0), Program.UNKNOWN, List.of(), null, false, PlacementReport.getDefaultInstance(), 0, 0);
  }

  public long id() {
    return link.to();
  }

  /// Whether no [PeerMethod] reaches the member.
  public boolean countsAsEtcd() {
    return program.countsAsEtcd();
  }

  /// Whether the member is known to serve `method`.
  public boolean serves(PeerMethod<?, ?> method) {
    return methods.contains(method.name());
  }

  /// Whether the member is known not to serve `method`.
  public boolean lacks(PeerMethod<?, ?> method) {
    return program != Program.UNKNOWN && !serves(method);
  }

  /// The current report. It is empty unless the link is up.
  public PlacementReport report() {
    return link.isUp() ? lastReport : PlacementReport.getDefaultInstance();
  }
}
