package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.embed.EmbeddedMember;
import dev.kvorum.embed.Kvorum;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Which members get the calls of a client. The answer to a status call names its member.
class MemberChoiceTest {
  private static void callUntilOnly(Etcd etcd, List<EmbeddedMember> expected) {
    Set<Long> ids = expected.stream().map(EmbeddedMember::id).collect(Collectors.toSet());
    Set<Long> called;
    do {
      called = Stream.generate(() -> etcd.maintenance().status().member()).limit(30).collect(Collectors.toSet());
    } while (!called.equals(ids));
  }

  @Test
  @Timeout(120)
  void equalMembersShareTheCallsExceptOneThatIsCutOff() {
    try (Kvorum cluster = Kvorum.builder().members(3).start();
        Etcd etcd = Etcd.connect(Endpoints.of(cluster))) {
      EmbeddedMember follower = cluster.members().stream().filter(one -> !one.isLeader()).findFirst().orElseThrow();
      callUntilOnly(etcd, cluster.members());

      follower.cutOff();

      callUntilOnly(etcd, cluster.members().stream().filter(one -> one != follower).toList());
      for (int i = 0; i < 10; i++) {
        etcd.keys().put("key", "value");
      }
      assertThat(etcd.keys().get("key").orElseThrow().version()).isEqualTo(10);
      follower.reconnect();
      callUntilOnly(etcd, cluster.members());
    }
  }
}
