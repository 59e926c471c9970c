package dev.kvorum.backup.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.kvorum.backup.start.RestoreRules.Decision;
import dev.kvorum.backup.start.StoredHistory.Relation;
import dev.kvorum.member.bootstrap.RestoreSource;
import dev.kvorum.testing.Combinations;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreRulesTest {
  private static final long RESERVED = 2_000_000_000;

  /// History `n` has the end `n`.
  private record Shape(Relation relation, long revision, boolean hasSnapshot, boolean isSilent, boolean replaces) {
    StoredHistory history(long n) {
      List<Long> earlier = replaces ? LongStream.range(0, n).boxed().toList() : List.of();
      return new StoredHistory("h" + n, n, revision, hasSnapshot, relation, earlier, isSilent, "");
    }
  }

  private static List<Shape> shapes() {
    List<Shape> shapes = new ArrayList<>();
    for (Relation relation : Relation.values()) {
      for (long revision : List.of(1L, 20L, RESERVED)) {
        for (List<Boolean> flags : Combinations.of(List.of(false, true), 3)) {
          boolean isPossible = relation != Relation.UNKNOWN || !(flags.get(1) || flags.get(2));
          if (isPossible) {
            shapes.add(new Shape(relation, revision, flags.get(0), flags.get(1), flags.get(2)));
          }
        }
      }
    }
    return shapes;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void onlyTheLatestSilentHistoryOfTheseMembersIsRestoredAndNoDataIsPassedOver(int count) {
    List<List<StoredHistory>> table =
        shapes().stream().map(shape -> LongStream.range(0, count).mapToObj(shape::history).toList()).toList();
    for (List<List<StoredHistory>> rows : Combinations.of(table, count)) {
      List<StoredHistory> all = IntStream.range(0, count).mapToObj(n -> rows.get(n).get(n)).toList();
      Decision decision = new RestoreRules(all, Set.of(RESERVED)).decide();
      boolean isSafe =
          switch (decision) {
            case Decision.Nothing _ -> all.stream().noneMatch(RestoreRulesTest::mayHaveData);
            case Decision.Wait wait -> all.stream().anyMatch(RestoreRulesTest::mayHaveData) && !wait.why().isEmpty();
            case Decision.Restore(StoredHistory chosen, long revision) ->
                chosen.relation() == Relation.OWN
                    && revision >= RESERVED + RestoreSource.REVISION_BUMP
                    && all.stream().allMatch(each -> each.relation() != Relation.OWN || each.isSilent())
                    && all.stream().allMatch(each -> each == chosen || mayPassOver(each, chosen, all));
          };
      if (!isSafe) {
        fail("%s for %s", decision, all);
      }
    }
  }

  private static boolean mayHaveData(StoredHistory history) {
    return history.revision() > 1 || (history.hasSnapshot() && history.relation() != Relation.FOREIGN);
  }

  private static boolean mayPassOver(StoredHistory other, StoredHistory chosen, List<StoredHistory> all) {
    if (other.revision() > 1 && chosen.revision() == 1) {
      return false;
    }
    boolean isReplaced =
        all.stream()
            .anyMatch(each -> each.relation() != Relation.FOREIGN && each.replacedEnds().contains(other.endId()));
    boolean isUnused = other.revision() == 1 || (other.revision() == RESERVED && !other.hasSnapshot());
    return other.relation() == Relation.FOREIGN || isUnused || isReplaced;
  }

  @Test
  void theSuccessorIsRestoredAboveTheRevisionsOfAllHistories() {
    StoredHistory first = new Shape(Relation.UNKNOWN, 90, true, false, false).history(0);
    StoredHistory successor = new Shape(Relation.OWN, 20, true, true, true).history(1);
    StoredHistory clone = new Shape(Relation.FOREIGN, 30, true, false, true).history(2);

    assertThat(new RestoreRules(List.of(first, successor, clone), Set.of()).decide())
        .isEqualTo(new Decision.Restore(successor, 1_000_000_090));
  }

  @Test
  void aRestoredClusterWithoutASnapshotIsPassedOverOnlyIfItHasTakenNoWrite() {
    StoredHistory first = new Shape(Relation.OWN, 20, true, true, false).history(0);
    StoredHistory unused = new Shape(Relation.OWN, RESERVED, false, true, true).history(1);
    StoredHistory used = new Shape(Relation.OWN, RESERVED + 1, false, true, true).history(1);

    assertThat(new RestoreRules(List.of(first, unused), Set.of(RESERVED)).decide())
        .isEqualTo(new Decision.Restore(first, 3_000_000_000L));
    assertThat(new RestoreRules(List.of(first, used), Set.of(RESERVED)).decide())
        .isEqualTo(new Decision.Restore(used, 3_000_000_001L));
  }
}
