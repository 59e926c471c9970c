package dev.kvorum.healing.compare;

import dev.kvorum.member.MemberView;
import dev.kvorum.member.apply.AppliedPosition;
import dev.kvorum.state.keys.Revision;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One round of comparisons, one slice at a time. Owned by the apply loop.
final class Round {
  private final MemberView local;
  private final SliceService service;
  private final Consumer<Mismatch> report;
  private final long pauseNanos;
  private @Nullable RevisionRange suspect;
  private boolean hasReported;
  private boolean hasConfirmed = true;

  /// @param pauseNanos between two slices of a range
  Round(MemberView local, SliceService service, Consumer<Mismatch> report, long pauseNanos) {
    this.pauseNanos = pauseNanos;
    this.local = local;
    this.service = service;
    this.report = report;
  }

  /// The first slice in which a member has differed, or null.
  @Nullable RevisionRange suspect() {
    return suspect;
  }

  /// Whether [SliceResult#confirms] was true of all slices so far.
  boolean hasConfirmed() {
    return hasConfirmed;
  }

  /// @param range must end at a revision that this member has; if it is empty, only the positions are compared
  /// @param then gets the rest of the range
  void compare(RevisionRange range, int slicesMax, Consumer<RevisionRange> then) {
    Consumer<SliceResult> proceed =
        result -> {
          boolean isCompared = !result.agreeing().isEmpty() || !result.differing().isEmpty();
          RevisionRange rest = isCompared ? range.startingAt(result.range().to()) : range;
          if (isCompared && slicesMax > 1 && !rest.isEmpty()) {
            local.loop().schedule(pauseNanos, () -> compare(rest, slicesMax - 1, then));
          } else {
            then.accept(rest);
          }
        };
    service.awaitPosition(
        0,
        own ->
            new SlicePoll(local, service, own, range, false)
                .run(own, result -> examine(result, () -> proceed.accept(result))));
  }

  private void examine(SliceResult first, Runnable done) {
    hasConfirmed &= first.confirms(local.memberId(), local.state().membership());
    if (first.differing().isEmpty() || !service.takesPart()) {
      done.run();
      return;
    }
    if (suspect == null) {
      suspect = first.range();
    }
    AppliedPosition reference = referenceAfter(first);
    new SlicePoll(local, service, reference, rangeAfter(first, reference), true)
        .run(
            first.before(),
            second -> {
              report(Mismatch.of(local.memberId(), local.state().membership(), first, second));
              done.run();
            });
  }

  /// If this member's revisions have drifted, the others can agree only at a position of their own. The median is such
  /// a position even if a second member has drifted.
  private static AppliedPosition referenceAfter(SliceResult first) {
    List<AppliedPosition> positions =
        first.differing().stream()
            .map(id -> SliceResult.positionOf(first.answerOf(id)))
            .sorted(Comparator.comparingLong(AppliedPosition::revision))
            .toList();
    return positions.get(positions.size() / 2);
  }

  /// The same slice. At the end of the history, it includes the revisions that only one of the two members has.
  private static RevisionRange rangeAfter(SliceResult first, AppliedPosition reference) {
    AppliedPosition own = first.before();
    boolean isSameIndex = own.index() == reference.index();
    long last = isSameIndex ? Math.max(own.revision(), reference.revision()) : reference.revision();
    Revision end = new Revision(last + 1, 0);
    RevisionRange range = first.range();
    return range.to().main() > own.revision() || range.to().compareTo(end) > 0 ? range.endingAt(end) : range;
  }

  private void report(@Nullable Mismatch mismatch) {
    if (mismatch == null || !service.takesPart()) {
      return;
    }
    if (mismatch.verdict() == Mismatch.Verdict.THIS_MEMBER_DIFFERS || !hasReported) {
      hasReported = true;
      report.accept(mismatch);
    }
  }
}
