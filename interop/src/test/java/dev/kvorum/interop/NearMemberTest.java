package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Watch;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.Relay;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The Java client with one near member and two members that are 100 ms away.
@LongTier
class NearMemberTest {
  private static final Duration FAR = Duration.ofMillis(100);
  private static final Duration MOVE_LIMIT = Duration.ofSeconds(15);

  @TempDir Path directory;

  enum Fault {
    DISK_HANGS,
    CUT_OFF,
    FROZEN
  }

  private static Set<Long> calledMembers(Etcd etcd) {
    return Stream.generate(() -> etcd.maintenance().status().member()).limit(20).collect(Collectors.toSet());
  }

  /// @return ends the fault
  private AutoCloseable inject(Fault fault, Node node) throws IOException {
    return switch (fault) {
      case DISK_HANGS -> node.delaySyncs("delay_enter=600s");
      case CUT_OFF -> {
        node.peerRelay().cut();
        yield node.peerRelay()::reconnect;
      }
      case FROZEN -> {
        node.pause();
        yield node::resume;
      }
    };
  }

  @ParameterizedTest
  @CsvSource({
    "kvorum, DISK_HANGS", "kvorum, CUT_OFF", "kvorum, FROZEN", "etcd, DISK_HANGS", "etcd, CUT_OFF", "etcd, FROZEN"
  })
  void callsAndWatchesUseTheNearMemberWhileItIsHealthy(String server, Fault fault) throws Exception {
    Program program = server.equals("etcd") ? RealPrograms.etcd() : Program.underTest();
    try (Cluster cluster = new Cluster(directory, Conditions.NONE)) {
      cluster.found(Collections.nCopies(3, program), Node::peerRelay);
      Node leader = cluster.nodes().get(0);
      Node other = cluster.nodes().get(1);
      Node near = cluster.nodes().get(2);
      cluster.lead(leader);
      cluster.nodes().forEach(Node::awaitReady);
      try (Relay first = new Relay(leader.listenPort().port(), FAR);
          Relay second = new Relay(other.listenPort().port(), FAR);
          Etcd writer = Etcd.connect(leader.clientUrl());
          Etcd etcd = Etcd.connect("127.0.0.1:" + first.port(), "127.0.0.1:" + second.port(), near.clientUrl())) {
        Await.until("the near member gets all calls", () -> calledMembers(etcd).equals(Set.of(near.id())));
        try (Watch watch = etcd.watch(KeyRange.prefix("key"))) {
          expectEvents(writer, watch);

          try (AutoCloseable _ = inject(fault, near)) {
            expectEvents(writer, watch);
            assertThat(calledMembers(etcd)).containsExactlyInAnyOrder(leader.id(), other.id());
            etcd.keys().put("other", "value");
          }

          Await.until("the calls return", () -> calledMembers(etcd).equals(Set.of(near.id())));
          expectEvents(writer, watch);
          assertThat(etcd.keys().get("other").orElseThrow().version()).isOne();
        }
      }
    }
  }

  private static void expectEvents(Etcd writer, Watch watch) throws InterruptedException {
    List<Long> written = Stream.generate(() -> writer.keys().put("key", "value").revision()).limit(5).toList();
    List<Long> heard = new ArrayList<>();
    while (heard.size() < written.size()) {
      for (Event event : Objects.requireNonNull(watch.next(MOVE_LIMIT), "the watch is silent").events()) {
        heard.add(event.keyValue().modRevision());
      }
    }
    assertThat(heard).isEqualTo(written);
  }
}
