package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.doctor.Finding;
import dev.kvorum.ctl.EndpointView.Listed;
import dev.kvorum.ctl.EndpointView.Read;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SplitBrainRulesTest {
  private static final long CLUSTER = 7;

  private static Read read(boolean isStable, long commitIndex, long... ids) {
    Set<Listed> members =
        LongStream.of(ids).mapToObj(id -> new Listed(id, "m" + id, Set.of())).collect(Collectors.toSet());
    return new Read(members, isStable, commitIndex);
  }

  private static EndpointView view(long id, long appliedIndex, @Nullable Read read) {
    return new EndpointView("e" + id, true, CLUSTER, id, appliedIndex, read);
  }

  /// The result must not depend on the order.
  private static List<String> codes(EndpointView one, EndpointView other) {
    List<String> codes = SplitBrainRules.check(List.of(one, other), CLUSTER).stream().map(Finding::code).toList();
    assertThat(SplitBrainRules.check(List.of(other, one), CLUSTER)).map(Finding::code).isEqualTo(codes);
    return codes;
  }

  /// One log, in which each entry adds a member. The three rounds of calls see any ascending positions.
  @Test
  void oneClusterHasNoFindingWhateverChangesBetweenTheCalls() {
    for (int positions = 0; positions < 4096; positions++) {
      int all = positions;
      int[] at = IntStream.range(0, 6).map(call -> all >> 2 * call & 3).toArray();
      if (Math.max(at[0], at[1]) <= Math.min(at[2], at[3]) && Math.max(at[2], at[3]) <= Math.min(at[4], at[5])) {
        EndpointView one = view(1, at[0], read(at[2] == at[4], at[2], LongStream.rangeClosed(1, 2 + at[2]).toArray()));
        EndpointView two = view(2, at[1], read(at[3] == at[5], at[3], LongStream.rangeClosed(1, 2 + at[3]).toArray()));
        assertThat(codes(one, two)).isEmpty();
        assertThat(codes(one, view(2, at[1], null))).isEmpty();
      }
    }
  }

  @Test
  void twoQuorumsWithDifferentMembersOrLogsAreASplitBrain() {
    EndpointView both = view(2, 10, read(true, 10, 1, 2));
    assertThat(codes(view(1, 10, read(true, 10, 1)), both)).containsExactly("split-brain");
    assertThat(codes(view(1, 11, read(true, 11, 1, 2)), both)).containsExactly("split-brain");
  }

  @Test
  void aMemberThatTheQuorumDoesNotListIsReported() {
    assertThat(codes(view(1, 10, read(true, 10, 1)), view(2, 9, null))).containsExactly("different-clusters");
  }

  @Test
  void anotherClusterIsASplitBrainOnlyAtTheAddressOfAMember() {
    EndpointView own = view(1, 10, read(true, 10, 1, 2, 3));
    Read other = read(true, 5, 9);
    assertThat(codes(own, new EndpointView("e", false, 8, 9, 5, other))).containsExactly("split-brain");
    assertThat(codes(own, new EndpointView("e", true, 8, 9, 5, other))).containsExactly("different-clusters");
  }
}
