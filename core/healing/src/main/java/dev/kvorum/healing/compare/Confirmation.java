package dev.kvorum.healing.compare;

import dev.kvorum.member.MemberView;
import dev.kvorum.member.request.BackgroundPace;
import java.util.List;
import java.util.function.Supplier;

/// Compares a database from the leader with independent data, so that this member counts as a witness again. It does
/// not wait for the pace of the [HashComparison]. Owned by the apply loop.
final class Confirmation {
  /// After so many slices, the pass pauses for an election timeout if a request has waited.
  private static final int SLICES_MAX = 8;

  private final MemberView local;
  private final SliceService service;
  private final Copies copies;
  private final Supplier<Round> rounds;
  private final long pauseNanosMax;

  /// The databases that the current pass confirms, and what is left of that pass.
  private List<Copies.Received> databases = List.of();

  private RevisionRange rest = RevisionRange.of(1, 0);

  Confirmation(MemberView local, SliceService service, Copies copies, Supplier<Round> rounds) {
    this.local = local;
    this.service = service;
    this.copies = copies;
    this.rounds = rounds;
    this.pauseNanosMax = Math.max(local.electionNanos(), local.config().healing().compareNanos());
  }

  void start() {
    stepAfter(local.electionNanos());
  }

  private void stepAfter(long pauseNanos) {
    local.loop().schedule(pauseNanos, () -> step(pauseNanos));
  }

  private void step(long pauseNanos) {
    List<Copies.Received> now = copies.upTo(local.appliedIndex());
    if (now.isEmpty() || !service.takesPart()) {
      start();
      return;
    }
    if (!databases.containsAll(now)) {
      databases = now;
      rest = RevisionRange.of(0, local.state().currentRevision());
    }
    Round round = rounds.get();
    BackgroundPace.Step slices = local.backgroundPace().beginStep();
    round.compare(
        rest,
        SLICES_MAX,
        left -> {
          if (!round.hasConfirmed()) {
            stepAfter(Math.min(2 * pauseNanos, pauseNanosMax));
            return;
          }
          rest = left.equals(rest) ? RevisionRange.of(1, 0) : left; // a member without peers compares nothing
          if (rest.isEmpty()) {
            copies.confirm(databases, local.storage().diskLoop());
            databases = List.of();
          }
          if (rest.isEmpty() || slices.hasRequestWaited()) {
            start();
          } else {
            step(local.electionNanos());
          }
        });
  }
}
