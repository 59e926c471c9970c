package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.kvorum.testing.Combinations;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrunePlanTest {
  private static final long LIMIT_MILLIS = 1;

  private record State(long clusterId, long revision, long lastMillis, boolean isUsable) {}

  @ParameterizedTest
  @CsvSource({"'', false", "'', true", "h0, false", "h0, true"})
  void aHistoryGoesOnlyIfItIsSilentAndAUsableOneStaysInItsPlace(String named, boolean isForced) {
    int deletions = 0;
    for (List<State> states : Combinations.of(allStates(), 3)) {
      List<PrunePlan.Summary> histories = new ArrayList<>();
      Set<String> unusable = new TreeSet<>();
      for (State state : states) {
        String name = "h" + histories.size();
        histories.add(new PrunePlan.Summary(name, state.clusterId(), state.revision(), state.lastMillis()));
        if (!state.isUsable()) {
          unusable.add(name);
        }
      }

      List<PrunePlan.Step> steps = new PrunePlan(LIMIT_MILLIS, named, isForced).decide(histories, unusable);

      List<PrunePlan.Summary> kept = steps.stream().filter(s -> !s.deletes()).map(PrunePlan.Step::history).toList();
      for (PrunePlan.Step step : steps.stream().filter(PrunePlan.Step::deletes).toList()) {
        deletions++;
        PrunePlan.Summary gone = step.history();
        PrunePlan.Summary other = step.replacement();
        boolean isNamed = gone.name().equals(named);
        boolean isReplaced =
            other != null && kept.contains(other) && !unusable.contains(other.name())
                && other.lastMillis() > gone.lastMillis() && other.revision() >= gone.revision()
                && (isNamed || other.clusterId() == gone.clusterId());
        boolean isChosen = gone.lastMillis() <= LIMIT_MILLIS && (isNamed || named.isEmpty());
        if (!isChosen || !(isReplaced || (isNamed && isForced))) {
          fail("%s among %s", step, states);
        }
      }
    }
    assertThat(deletions).isPositive();
  }

  private static List<State> allStates() {
    List<State> states = new ArrayList<>();
    for (long millis = 0; millis <= 2; millis++) {
      for (List<Integer> bits : Combinations.of(List.of(0, 1), 3)) {
        states.add(new State(bits.get(0), bits.get(1), millis, bits.get(2) == 1));
      }
    }
    return states;
  }
}
