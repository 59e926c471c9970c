package dev.kvorum.member.healing.compare;

import dev.kvorum.api.healingpb.SliceAnswer;
import dev.kvorum.api.healingpb.SliceQuery;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.healing.Gather;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.state.keys.Revision;
import dev.kvorum.state.membership.ClusterMember;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Asks all members for the first slice of a range. Owned by the apply loop.
final class SlicePoll {
  private final MemberParts parts;
  private final SliceService service;
  private final Position reference;
  private final RevisionRange range;
  private final boolean listsRecords;
  private final Map<Long, SliceAnswer> answers = new TreeMap<>();

  /// @param reference gives the index that all members must have applied, and the compaction that all assume
  SlicePoll(MemberParts parts, SliceService service, Position reference, RevisionRange range, boolean listsRecords) {
    this.parts = parts;
    this.service = service;
    this.reference = reference;
    this.range = range;
    this.listsRecords = listsRecords;
  }

  /// @param before an earlier position of this member
  void run(Position before, Consumer<SliceResult> then) {
    askAll(
        () -> {
          Set<Revision> ends = ends();
          Revision end = ends.stream().min(Comparator.naturalOrder()).orElse(range.to());
          if (ends.size() > 1) {
            // Members reach their limits at different records, for example during a compaction.
            SlicePoll shorter = new SlicePoll(parts, service, reference, range.endingAt(end), listsRecords);
            shorter.askAll(() -> shorter.finish(end, before, then));
          } else {
            finish(end, before, then);
          }
        });
  }

  private void askAll(Runnable done) {
    Gather.all(parts.state().membership().members().stream().map(ClusterMember::id).toList(), this::ask, done);
  }

  private void ask(long id, Runnable done) {
    Consumer<SliceAnswer> answered =
        answer -> {
          answers.put(id, answer);
          done.run();
        };
    if (id == parts.memberId()) {
      service.answer(query(id), Reply.on(parts.loop(), answered, why -> done.run()));
    } else {
      parts.ask(id, SliceService.METHOD, query(id), answered, why -> done.run());
    }
  }

  private SliceQuery query(long id) {
    return SliceQuery.newBuilder()
        .setClusterId(parts.clusterId())
        .setMemberId(id)
        .setIndex(reference.index())
        .setCompactRevision(reference.compactRevision())
        .setFrom(RevisionRange.encode(range.from()))
        .setTo(RevisionRange.encode(range.to()))
        .setListsRecords(listsRecords)
        .build();
  }

  private Set<Revision> ends() {
    return answers.values().stream()
        .filter(SliceAnswer::hasSlice)
        .map(answer -> RevisionRange.decode(answer.getSlice().getEnd()))
        .collect(Collectors.toSet());
  }

  private void finish(Revision end, Position before, Consumer<SliceResult> then) {
    long index = answers.values().stream().mapToLong(SliceAnswer::getIndex).max().orElse(0);
    SliceAnswer own = Objects.requireNonNullElse(answers.remove(parts.memberId()), SliceAnswer.getDefaultInstance());
    service.awaitPosition(
        index, after -> then.accept(new SliceResult(range.endingAt(end), before, after, own, answers)));
  }
}
