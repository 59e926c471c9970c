package dev.kvorum.healing.compare;

import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import org.jspecify.annotations.Nullable;

/// Compares this member's keys with those of the other members (ADR 19). Owned by the apply loop.
///
/// A [Round] covers the slice that differed in the last round, the new revisions, and the next part of the history.
public final class HashComparison {
  /// For the new revisions, and again for the history.
  private static final int SLICES_MAX = 8;

  private final MemberView local;
  private final MemberActions actions;
  private final SliceService service;
  private final long intervalNanos;
  private long pauseNanos;
  private @Nullable RevisionRange suspect;
  /// The revision at which the last round began; 0 before the first round.
  private long lastRevision;
  /// What is left of the current pass over the history. The end is fixed, so that a pass ends under any load.
  private RevisionRange history = RevisionRange.of(1, 0);

  public HashComparison(MemberView local, MemberActions actions) {
    this.local = local;
    this.actions = actions;
    this.service = new SliceService(local);
    this.intervalNanos = local.config().healing().compareNanos();
    this.pauseNanos = Math.min(intervalNanos, local.electionNanos());
  }

  /// On the apply loop, whatever the options are: a member that does not compare still answers.
  public void start() {
    local.answer(SliceService.METHOD, service::answer);
    if (intervalNanos > 0) {
      local.loop().schedule(pauseNanos, this::beginRound);
    }
  }

  private void beginRound() {
    if (!service.takesPart()) {
      local.loop().schedule(pauseNanos, this::beginRound);
    } else if (local.state().membership().members().size() < 2) {
      local.loop().schedule(intervalNanos, this::beginRound);
    } else {
      Round round = new Round(local, actions, service);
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

  /// After a start, other members may not be ready yet. The pause doubles until they agree or it is the interval.
  private void endRound(Round round) {
    suspect = round.suspect();
    pauseNanos = round.isUnanimous() || pauseNanos > intervalNanos / 2 ? intervalNanos : 2 * pauseNanos;
    local.loop().schedule(pauseNanos, this::beginRound);
  }
}
