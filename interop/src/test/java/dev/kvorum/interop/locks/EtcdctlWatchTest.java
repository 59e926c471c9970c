package dev.kvorum.interop.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.interop.locks.Deployment.Route;
import dev.kvorum.rig.ChildProcess;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// `etcdctl watch` continues whenever it can show every change, and ends with a message when it cannot.
@LongTier
@Timeout(300)
class EtcdctlWatchTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private interface Scenario {
    void run(Deployment deployment, Etcd etcd, Process watch) throws Exception;
  }

  private void watching(int members, Scenario scenario) throws Exception {
    try (Deployment deployment = new Deployment(directory, Program.underTest())) {
      deployment.start(members);
      String etcdctl = Repository.server().resolveSibling("etcdctl").toString();
      String endpoints = "--endpoints=" + String.join(",", deployment.endpoints(Route.DIRECT));
      Process watch =
          Commands.builder(List.of(etcdctl, endpoints, "watch", "key", "--rev=1"))
              .redirectOutput(output().toFile())
              .start();
      try (Etcd etcd = deployment.connect(Route.DIRECT)) {
        assertShowsPut(etcd, watch, "first");
        scenario.run(deployment, etcd, watch);
      } finally {
        watch.destroyForcibly();
      }
    }
  }

  private Path output() {
    return directory.resolve("watch.out");
  }

  private void assertShowsPut(Etcd etcd, Process watch, String value) throws Exception {
    etcd.keys().repeating().put("key", value);
    while (!Files.readString(output()).contains(value)) {
      assertThat(watch.waitFor(50, TimeUnit.MILLISECONDS)).as(Files.readString(output())).isFalse();
    }
    assertThat(output()).content().doesNotContain("progress");
  }

  /// Each member in turn is the only one that runs, for longer than it takes to end its streams with `no leader`.
  @Test
  void aWatchWithSeveralEndpointsOutlastsAMemberWithoutALeader() throws Exception {
    watching(
        3,
        (deployment, etcd, watch) -> {
          for (Node alone : deployment.nodes()) {
            List<Node> others = deployment.allExcept(alone);
            others.forEach(ChildProcess::pause);
            assertThat(watch.waitFor(8, TimeUnit.SECONDS)).as(Files.readString(output())).isFalse();
            others.forEach(ChildProcess::resume);
            assertShowsPut(etcd, watch, "after " + alone.pid());
          }
        });
  }

  @Test
  void aQuietWatchSurvivesACompactionAndARestart() throws Exception {
    watching(
        1,
        (deployment, etcd, watch) -> {
          etcd.keys().put("other", "1");
          etcd.keys().compact(etcd.keys().put("other", "2").revision(), true);
          assertThat(watch.waitFor(4, TimeUnit.SECONDS)).isFalse(); // several periods of its progress requests
          deployment.restartMembers();
          assertShowsPut(etcd, watch, "second");
        });
  }

  @Test
  void aWatchEndsAfterARestore() throws Exception {
    watching(
        1,
        (deployment, etcd, watch) -> {
          Path snapshot = deployment.saveSnapshot();
          assertShowsPut(etcd, watch, "second");
          deployment.restore(snapshot);
          assertThat(watch.waitFor(60, TimeUnit.SECONDS)).isTrue();
          assertThat(watch.exitValue()).isEqualTo(5);
          assertThat(output()).content().contains("restored from a backup");
        });
  }
}
