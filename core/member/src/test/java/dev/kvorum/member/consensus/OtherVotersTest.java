package dev.kvorum.member.consensus;

import static dev.kvorum.api.placementpb.Fitness.HEALTHY;
import static dev.kvorum.api.placementpb.Fitness.HUNG;
import static dev.kvorum.api.placementpb.Fitness.NO_REPORTS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.placementpb.Fitness;
import dev.kvorum.api.placementpb.PlacementReport;
import dev.kvorum.member.peer.Link;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.member.peer.PeerView;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OtherVotersTest {
  private static PeerState peer(long id, Fitness fitness, long applied, Long... reached) {
    PlacementReport report =
        PlacementReport.newBuilder().setFitness(fitness).setAppliedIndex(applied).addAllReachedIds(List.of(reached))
            .build();
    return new PeerState(new Link(id, true, 1), PeerState.Program.KVORUM, List.of(), null, true, report, 0, applied);
  }

  /// As member 1 sees it.
  private static OtherVoters among(int voters, PeerState... reachable) {
    return OtherVoters.of(new PeerView(List.of(reachable)), LongStream.rangeClosed(1, voters).boxed().toList(), 1);
  }

  @Test
  void onlyHealthyVotersShowProgress() {
    assertThat(among(3, peer(2, HEALTHY, 5), peer(3, HUNG, 7), peer(4, HEALTHY, 9)).appliedIndex()).isEqualTo(5);
  }

  @Test
  void aQuorumThatIsOutOfReachMayHaveALeader() {
    assertThat(among(3).mayHaveLeader()).isTrue();
    assertThat(among(5, peer(2, HEALTHY, 5, 1L)).mayHaveLeader()).isTrue();
    assertThat(among(2).mayHaveLeader()).isFalse();
    assertThat(among(4, peer(2, HEALTHY, 5, 1L)).mayHaveLeader()).isFalse();
  }

  @Test
  void aVoterThatReachesMoreMayHaveALeader() {
    assertThat(among(3, peer(2, HEALTHY, 5, 1L, 3L)).mayHaveLeader()).isTrue();
    assertThat(among(3, peer(2, HEALTHY, 5, 1L, 3L), peer(3, HEALTHY, 5, 1L, 2L)).mayHaveLeader()).isFalse();
  }

  @Test
  void etcdCannotBeObserved() {
    assertThat(among(3, peer(2, NO_REPORTS, 0), peer(3, NO_REPORTS, 0))).isEqualTo(new OtherVoters(0, true, true));
  }
}
