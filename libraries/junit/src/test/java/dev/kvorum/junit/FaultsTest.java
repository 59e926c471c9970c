package dev.kvorum.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.Member;
import dev.kvorum.client.Put;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Txn;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every method of a cluster and of a member reaches the server, in this JVM and in the child.
class FaultsTest {
  private static final Duration SHORT = Duration.ofMillis(100);

  @ParameterizedTest
  @ValueSource(strings = {"embedded", "child"})
  void faultsWork(String server) {
    Launch.on(server, Faults.class).assertPassed(9);
  }

  @EtcdTest
  static class Faults {
    private static void assertPutFails(Etcd etcd) {
      assertThatExceptionOfType(RequestException.class).isThrownBy(() -> etcd.keys().within(SHORT).put("a", "1"));
    }

    private static void assertPutWorks(Etcd etcd) {
      etcd.keys().repeating().put("b", "2");
    }

    @Test
    void restartKeepsTheKeysAndTheEndpoint(EtcdMember member, Etcd etcd) {
      URI endpoint = member.endpoint();
      etcd.keys().put("key", "value");
      for (Runnable end : List.<Runnable>of(member::stop, member::kill)) {
        end.run();
        assertThat(member.isRunning()).isFalse();
        member.restart();
        assertThat(member.isRunning()).isTrue();
        assertThat(member.client().keys().get("key")).isPresent();
      }
      assertThat(member.endpoint()).isEqualTo(endpoint);
    }

    @Test
    void pause(EtcdMember member, Etcd etcd) {
      member.pause();
      assertPutFails(etcd);
      member.resume();
      assertPutWorks(etcd);
    }

    @Test
    @EtcdTest(members = 3)
    void cutOff(EtcdCluster cluster) {
      EtcdMember follower = cluster.members().stream().filter(each -> each != cluster.leader()).findAny().orElseThrow();
      assertThat(follower.isLeader()).isFalse();
      follower.cutOff();
      assertPutFails(follower.client());
      follower.reconnect();
      assertPutWorks(follower.client());
    }

    @Test
    void slowDisk(EtcdMember member, Etcd etcd) {
      assertThatIllegalArgumentException().isThrownBy(() -> member.slowDisk(Duration.ofSeconds(-1)));
      member.slowDisk(Duration.ofMinutes(1));
      assertPutFails(etcd);
      member.repairDisk();
      assertPutWorks(etcd);
    }

    @Test
    void fillDisk(EtcdMember member, Etcd etcd) {
      member.fillDisk();
      assertPutFails(etcd);
      member.repairDisk();
      member.restart();
      assertPutWorks(etcd);
    }

    @Test
    void compact(EtcdCluster cluster, Etcd etcd) {
      long first = etcd.keys().put("key", "1").revision();
      long second = etcd.keys().put("key", "2").revision();

      assertThat(cluster.compact()).isEqualTo(second);

      assertThatExceptionOfType(RequestException.class)
          .isThrownBy(() -> etcd.keys().run(Get.of("key").atRevision(first)))
          .withMessageContaining("compacted");
    }

    @Test
    void identity(EtcdCluster cluster, EtcdMember member) {
      Member listed = cluster.newClient().members().list().get(0);

      assertThat(member.id()).isEqualTo(listed.id());
      assertThat(member.name()).isEqualTo(listed.name());
      assertThat(cluster.leader()).isSameAs(member);
      assertThat(member.isLeader()).isTrue();
    }

    @Test
    @EtcdTest(flags = {"--max-txn-ops=1", "--quota-backend-bytes=8589934592"})
    void flags(Etcd etcd) {
      assertThat(etcd.maintenance().status().quotaBytes()).isEqualTo(8L << 30);
      assertThatExceptionOfType(RequestException.class)
          .isThrownBy(() -> etcd.keys().run(Txn.of(Put.of("a", "1"), Put.of("b", "2"))))
          .withMessageContaining("too many operations");
    }

    @Test
    @EtcdTest(flags = "--bcrypt-cost=4")
    void login(EtcdCluster cluster, Etcd etcd) {
      etcd.users().add("root", "secret");
      etcd.users().grantRole("root", "root");
      etcd.users().enableAuth();

      assertPutFails(etcd);
      assertPutWorks(cluster.newClient("root", "secret"));
    }
  }
}
