package dev.kvorum.healing.compare;

import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.wal.SnapStore;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Compares this member's data with those of the other members (ADR 19). Owned by the apply loop.
///
/// A [Round] covers the slice that differed in the last round, the new revisions, and the next part of the history.
public final class HashComparison {
  /// For the new revisions, and again for the history.
  private static final int SLICES_MAX = 8;

  /// The pause between two slices is this part of the interval. Without it, a round delays requests on all members.
  private static final int PAUSES_PER_INTERVAL = 256;

  private final MemberView local;
  private final MemberActions actions;
  private final StateHashes states;
  private final Copies copies;
  private final SliceService service;
  private final RecordDispute dispute;
  private final SnapshotGuard guard;
  private final long intervalNanos;
  private final StaggeredPauses pauses;
  private @Nullable RevisionRange suspect;
  /// The revision at which the last round began; 0 before the first round.
  private long lastRevision;
  /// What is left of the current pass over the history. The end is fixed, so that a pass ends under any load.
  private RevisionRange history = RevisionRange.of(1, 0);

  /// On the thread that starts the member.
  public HashComparison(MemberView local, MemberActions actions) {
    this.local = local;
    this.actions = actions;
    this.states = new StateHashes(local);
    this.copies = new Copies(local.world().disk(), local.config());
    this.service = new SliceService(local, states, copies);
    this.dispute = new RecordDispute(local, copies, this::report);
    this.guard = new SnapshotGuard(local, copies, dispute);
    this.intervalNanos = local.config().healing().compareNanos();
    this.pauses = new StaggeredPauses(local.memberId(), local.electionNanos(), intervalNanos);
  }

  /// On the apply loop, whatever the options are: a member that does not compare still answers.
  public void start() {
    local.answer(SliceService.METHOD, service::answer);
    states.restart();
    if (intervalNanos > 0) {
      new Confirmation(local, service, copies, () -> new Round(local, service, this::report, 0)).start();
      local.loop().schedule(pauses.nominalNanos(), this::beginRound);
    }
  }

  public void applied() {
    states.update();
  }

  public void stateReplaced() {
    states.restart();
  }

  /// See [SnapshotGuard]. Any thread.
  public SnapStore.DatabaseCheck receiving(long index) throws IOException {
    return guard.receiving(index);
  }

  private void report(Mismatch mismatch) {
    if (mismatch.verdict() == Mismatch.Verdict.THIS_MEMBER_DIFFERS) {
      local.healingLog().report(HealingStep.HASH_MISMATCH, mismatch.why(), mismatch.verdict().next);
      actions.damage().found(mismatch.why());
    } else {
      local.healingLog().reportState(HealingStep.HASH_MISMATCH, mismatch.why(), mismatch.verdict().next);
    }
  }

  private void beginRound() {
    if (!service.takesPart()) {
      local.loop().schedule(pauses.nominalNanos(), this::beginRound);
    } else if (local.state().membership().members().size() < 2) {
      local.loop().schedule(intervalNanos, this::beginRound);
    } else {
      Round round = new Round(local, service, this::report, intervalNanos / PAUSES_PER_INTERVAL);
      if (suspect == null) {
        compareNewRevisions(round);
      } else {
        round.compare(suspect, 1, rest -> compareNewRevisions(round));
      }
    }
  }

  /// New revisions beyond the limit are left to the next pass over the history.
  private void compareNewRevisions(Round round) {
    long revision = local.state().currentRevision();
    long first = Math.max(lastRevision, revision - (long) SLICES_MAX * SliceHasher.ROWS_MAX) + 1;
    lastRevision = revision;
    round.compare(RevisionRange.of(first, revision), SLICES_MAX, rest -> compareHistory(round));
  }

  private void compareHistory(Round round) {
    round.compare(
        history.isEmpty() ? RevisionRange.of(0, lastRevision) : history,
        SLICES_MAX,
        rest -> {
          history = rest;
          endRound(round);
        });
  }

  /// The first rounds follow each other sooner, because other members may not have been ready for the last. In a new
  /// cluster, these rounds also run the code while slices are small: cold code would take tens of milliseconds for a
  /// full slice, on all members at once.
  private void endRound(Round round) {
    suspect = round.suspect();
    local.loop().schedule(pauses.nextNanos(), this::beginRound);
  }
}
