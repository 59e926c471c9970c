package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.bootstrap.StartupException;
import dev.kvorum.state.membership.ClusterMember;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OriginTest {
  private static final Map<String, List<String>> TWO =
      Map.of("a", List.of("http://127.0.0.1:13380"), "b", List.of("http://127.0.0.1:13480"));

  /// Captured from a real cluster.
  @Test
  void foundersComputeTheIdsThatEtcdComputes() throws Exception {
    Origin.Founder a = Origin.Founder.of("a", TWO, "tok1");
    Origin.Founder b = Origin.Founder.of("b", TWO, "tok1");
    assertThat(Long.toHexString(a.memberId())).isEqualTo("1fe5fea60ea7a394");
    assertThat(Long.toHexString(b.memberId())).isEqualTo("2bb1d0f680a7b5c5");
    assertThat(Long.toHexString(a.clusterId())).isEqualTo("e1efa7880d34c317");
    assertThat(b.members()).isEqualTo(a.members()).extracting(ClusterMember::name).containsExactly("a", "b");
  }

  @Test
  void anotherTokenMakesAnotherCluster() throws Exception {
    assertThat(Origin.Founder.of("a", TWO, "tok2").clusterId())
        .isNotEqualTo(Origin.Founder.of("a", TWO, "tok1").clusterId());
  }

  @Test
  void whoIsNotAmongTheFoundersFoundsNothing() {
    assertThatThrownBy(() -> Origin.Founder.of("c", TWO, "tok1"))
        .isInstanceOf(StartupException.class)
        .hasMessage("couldn't find local name \"c\" in the initial cluster configuration");
  }

  @Test
  void twoFoundersWithOneAddressAreRefused() {
    List<String> urls = List.of("http://127.0.0.1:13380");
    assertThatThrownBy(() -> Origin.Founder.of("a", Map.of("a", urls, "b", urls), "tok1"))
        .isInstanceOf(StartupException.class)
        .hasMessage("member exists with identical ID 1fe5fea60ea7a394");
  }
}
