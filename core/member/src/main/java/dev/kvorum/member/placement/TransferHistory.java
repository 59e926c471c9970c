package dev.kvorum.member.placement;

import dev.kvorum.api.placementpb.PlacementReport;
import dev.kvorum.api.placementpb.RecentTransfers;
import dev.kvorum.api.placementpb.Transfer;
import dev.kvorum.env.Clock;
import dev.kvorum.member.consensus.RaftStatus;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/// The cluster's recent leader transfers. Each member passes them on in its report, so that a new leader knows them.
/// Owned by the raft loop.
final class TransferHistory {
  private final Clock clock;
  private final Map<Reason, TransferBackoff> backoffs = new EnumMap<>(Reason.class);

  /// The last transfer that is known to have succeeded, and the last one that this member has begun.
  private Transfer succeeded = Transfer.getDefaultInstance();
  private Transfer begun = Transfer.getDefaultInstance();

  TransferHistory(Clock clock, long electionNanos) {
    this.clock = clock;
    for (Reason reason : Reason.values()) {
      backoffs.put(reason, new TransferBackoff(reason, electionNanos));
    }
  }

  /// @param term in which the target leads if the transfer succeeds
  void begun(long target, long term, Reason reason, String why) {
    begun = Transfer.newBuilder().setTargetId(target).setTerm(term).setReason(reason.label()).setWhy(why).build();
    backoff(reason).attempted(clock.nanos());
  }

  boolean allows(Reason reason) {
    return backoff(reason).allows(clock.nanos());
  }

  /// Of the last transfer for `reason`.
  long ageNanos(Reason reason) {
    return backoff(reason).ageNanos(clock.nanos());
  }

  long pauseNanos(Reason reason) {
    return backoff(reason).pauseNanos();
  }

  private TransferBackoff backoff(Reason reason) {
    return Objects.requireNonNull(backoffs.get(reason));
  }

  /// The transfer that has made `leader` lead in `term`. It is empty after an ordinary election.
  Transfer transferTo(long leader, long term) {
    if (begun.getTargetId() == leader && begun.getTerm() == term) {
      succeeded = begun;
    }
    return succeeded.getTargetId() == leader && succeeded.getTerm() == term ? succeeded : Transfer.getDefaultInstance();
  }

  /// The transfer that this member has begun in `term`, and that has not ended that term. Empty if there is none.
  Transfer unfinished(long term) {
    return begun.getTerm() == term + 1 ? begun : Transfer.getDefaultInstance();
  }

  void addTo(PlacementReport.Builder report, RaftStatus raft) {
    long now = clock.nanos();
    report.setLastTransfer(transferTo(raft.lead(), raft.term()));
    backoffs.forEach(
        (reason, backoff) -> {
          if (reason.pause > 0 && backoff.count(now) > 0) {
            report.addRecentTransfersBuilder()
                .setReason(reason.label())
                .setCount(backoff.count(now))
                .setAgeNanos(backoff.ageNanos(now));
          }
        });
  }

  void adopt(PlacementReport report) {
    if (report.getLastTransfer().getTerm() > succeeded.getTerm()) {
      succeeded = report.getLastTransfer();
    }
    for (RecentTransfers recent : report.getRecentTransfersList()) {
      backoffs.forEach(
          (reason, backoff) -> {
            if (reason.label().equals(recent.getReason())) {
              backoff.adopt(clock.nanos(), recent.getCount(), recent.getAgeNanos());
            }
          });
    }
  }
}
