package dev.kvorum.healing.succession;

import static dev.kvorum.healing.succession.TestStates.joined;
import static dev.kvorum.healing.succession.TestStates.replies;
import static dev.kvorum.healing.succession.TestStates.running;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.healingpb.MemberState;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class EndpointRulesTest {
  private static void check(MemberState.Builder endpoint) throws IOException {
    ClusterSurvey survey = new ClusterSurvey(replies(running(1, 3, 3), running(2, 3, 3)));
    EndpointRules.requireOneCluster(List.of(EndpointRules.identityOf(endpoint.build())), survey);
  }

  @Test
  void aMemberIsAcceptedEvenIfOnlyTheOperatorReachesIt() {
    assertThatCode(() -> check(running(2, 3, 3))).doesNotThrowAnyException();
    assertThatCode(() -> check(running(3, 3, 3))).doesNotThrowAnyException();
  }

  @Test
  void anotherClusterIsRefusedAndNamed() {
    assertThatThrownBy(() -> check(running(3, 3, 3).setClusterId(0x88)))
        .hasMessageContainingAll("several clusters", "m1 of cluster 4d", "m3 of cluster 88");
  }

  @Test
  void aCopyWithTheSameClusterIdIsRefusedAtAnyAddress() {
    assertThatThrownBy(() -> check(running(9, 3, 3))).hasMessageContaining("a copy of the cluster");
    assertThatThrownBy(() -> check(running(2, 3, 3).setRunId(99))).hasMessageContaining("a copy of the cluster");
  }

  @Test
  void aSuccessorThatOnlyTheOperatorReachesStopsThePlan() {
    assertThatThrownBy(() -> check(joined(3, 2))).hasMessageContaining("has replaced m1");
  }
}
