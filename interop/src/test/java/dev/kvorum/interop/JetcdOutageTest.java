package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// jetcd's watches on a member that is cut off. Its headers are those of any program on grpc-java, so it is not sent
/// away.
@LongTier
class JetcdOutageTest {
  private static final ByteSequence KEY = ByteSequence.from("key", StandardCharsets.UTF_8);

  @TempDir Path directory;

  /// One watch, and what its listener has heard.
  private record Heard(List<Long> revisions, List<Throwable> errors) {
    static Heard watch(Client client, long firstRevision) throws InterruptedException {
      Heard heard = new Heard(new CopyOnWriteArrayList<>(), new CopyOnWriteArrayList<>());
      CountDownLatch created = new CountDownLatch(1);
      Watch.Listener listener =
          Watch.listener(
              response -> {
                response.getEvents().forEach(event -> heard.revisions.add(event.getKeyValue().getModRevision()));
                created.countDown();
              },
              heard.errors::add);
      WatchOption option = WatchOption.builder().withRevision(firstRevision).withCreateNotify(true).build();
      client.getWatchClient().watch(KEY, option, listener);
      assertThat(created.await(1, TimeUnit.MINUTES)).isTrue();
      return heard;
    }

    void await(List<Long> written) {
      Await.until("the watch has " + written, Await.LONG, () -> revisions.size() >= written.size());
      assertThat(revisions).isEqualTo(written);
    }
  }

  private static long put(Client client) throws Exception {
    return client.getKVClient().put(KEY, KEY).get(1, TimeUnit.MINUTES).getHeader().getRevision();
  }

  @Test
  void aWatchWaitsAtItsMemberAndGetsEveryEventWithoutAnError() throws Exception {
    try (Cluster cluster = new Cluster(directory, Conditions.NONE)) {
      cluster.found(Collections.nCopies(3, Program.underTest()), Node::peerRelay);
      Node leader = cluster.leader();
      Node victim = cluster.allExcept(leader).getFirst();
      String[] urls = cluster.clientUrls();
      try (Client writer = Client.builder().endpoints(leader.clientUrl()).build();
          Client all = Client.builder().endpoints(urls).build();
          Client one = Client.builder().endpoints(victim.clientUrl()).build()) {
        List<Long> written = new ArrayList<>(List.of(put(writer)));
        List<Heard> watches = new ArrayList<>(List.of(Heard.watch(one, written.getFirst())));
        for (int i = 0; i < 6; i++) { // each has a stream of its own, on the members in turn
          watches.add(Heard.watch(all, written.getFirst()));
        }
        watches.forEach(heard -> heard.await(written));

        victim.peerRelay().cut();
        written.add(put(writer));
        victim.awaitOutput("the member sends clients to other members");
        victim.peerRelay().reconnect();
        written.add(put(writer));

        watches.forEach(heard -> heard.await(written));
        assertThat(watches).allMatch(heard -> heard.errors().isEmpty());
      }
    }
  }
}
