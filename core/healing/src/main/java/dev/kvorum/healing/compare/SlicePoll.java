package dev.kvorum.healing.compare;

import dev.kvorum.api.healingpb.SliceAnswer;
import dev.kvorum.api.healingpb.SliceQuery;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.apply.AppliedPosition;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.state.keys.Revision;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Asks all members for the first slice of a range. Owned by the apply loop.
final class SlicePoll {
  private final MemberView local;
  private final SliceService service;
  private final AppliedPosition reference;
  private final RevisionRange range;
  private final boolean listsRecords;

  /// @param reference gives the index that all members must have applied, and the compaction that all assume
  SlicePoll(
      MemberView local, SliceService service, AppliedPosition reference, RevisionRange range, boolean listsRecords) {
    this.local = local;
    this.service = service;
    this.reference = reference;
    this.range = range;
    this.listsRecords = listsRecords;
  }

  /// @param before an earlier position of this member
  void run(AppliedPosition before, Consumer<SliceResult> then) {
    askAll(
        range,
        answers -> {
          Set<Revision> ends = ends(answers);
          RevisionRange slice = range.endingAt(ends.stream().min(Comparator.naturalOrder()).orElse(range.to()));
          if (ends.size() > 1) {
            // Members reach their limits at different records, for example during a compaction.
            askAll(slice, again -> finish(slice, again, before, then));
          } else {
            finish(slice, answers, before, then);
          }
        });
  }

  private void askAll(RevisionRange asked, Consumer<Map<Long, SliceAnswer>> then) {
    long timeoutNanos = local.config().requestTimeoutNanos();
    Survey.<SliceAnswer>take(
        local.state().membership().members(),
        (member, reply) ->
            local.ask(member.id(), SliceService.METHOD.question(query(member.id(), asked)), timeoutNanos, reply),
        local.loop(),
        survey -> then.accept(survey.values()));
  }

  private SliceQuery query(long id, RevisionRange asked) {
    return SliceQuery.newBuilder()
        .setClusterId(local.clusterId())
        .setMemberId(id)
        .setIndex(reference.index())
        .setCompactRevision(reference.compactRevision())
        .setFrom(RevisionRange.encode(asked.from()))
        .setTo(RevisionRange.encode(asked.to()))
        .setListsRecords(listsRecords)
        .build();
  }

  private static Set<Revision> ends(Map<Long, SliceAnswer> answers) {
    return answers.values().stream()
        .filter(SliceAnswer::hasSlice)
        .map(answer -> RevisionRange.decode(answer.getSlice().getEnd()))
        .collect(Collectors.toSet());
  }

  private void finish(
      RevisionRange slice, Map<Long, SliceAnswer> answers, AppliedPosition before, Consumer<SliceResult> then) {
    long index = answers.values().stream().mapToLong(SliceAnswer::getIndex).max().orElse(0);
    SliceAnswer own = Objects.requireNonNullElse(answers.remove(local.memberId()), SliceAnswer.getDefaultInstance());
    service.awaitPosition(index, after -> then.accept(new SliceResult(slice, before, after, own, answers)));
  }
}
