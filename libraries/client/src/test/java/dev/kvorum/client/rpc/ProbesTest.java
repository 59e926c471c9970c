package dev.kvorum.client.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.rpc.ScriptedServer.Talk;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Two servers that answer the client's probes. Each answers the other calls with its name.
@Timeout(60)
class ProbesTest extends ScriptedTest {
  private static final String SERVING = "\b\1";
  private static final String NOT_SERVING = "\b\2";

  private final List<String> puts = new CopyOnWriteArrayList<>();
  private volatile String firstHealth = SERVING;
  private volatile boolean isFirstUnavailable;
  private ScriptedServer other;
  private Cluster cluster;

  private static final class Unobserved implements ConnectionObserver {
    @Override
    public void connected(String endpoint) {}

    @Override
    public void disconnected(String endpoint, String reason, boolean isOrderly) {}

    @Override
    public void connectFailed(String endpoint, String reason) {}
  }

  @BeforeEach
  void start() throws IOException {
    other = new ScriptedServer();
    cluster = new Cluster(ClusterSettings.of(List.of(server.endpoint(), other.endpoint())), new Unobserved());
    new Thread(() -> serve(server, "first")).start();
    new Thread(() -> serve(other, "second")).start();
  }

  @AfterEach
  void end() throws IOException {
    cluster.close();
    other.close();
  }

  private void serve(ScriptedServer scripted, String name) {
    try (Talk talk = scripted.greet()) {
      while (true) {
        byte[] payload = talk.next();
        if (talk.type() == Frame.PING) {
          talk.send(Frame.PING, Frame.ACK, 0, payload);
        } else if (talk.type() == Frame.HEADERS) {
          answer(talk, HeaderBlock.read(payload).getOrDefault(":path", "").substring(1), name);
        }
      }
    } catch (IOException closed) {
      // the test has ended
    }
  }

  private void answer(Talk talk, String method, String name) throws IOException {
    boolean isFirst = name.equals("first");
    if (method.equals(PUT)) {
      puts.add(name);
    }
    if (method.endsWith("/Check")) {
      talk.answer(talk.stream(), isFirst ? firstHealth : SERVING);
    } else if (method.equals(WATCH)) {
      talk.headers(talk.stream());
      talk.message(talk.stream(), name);
    } else if (isFirst && isFirstUnavailable) {
      talk.headers(talk.stream());
      talk.trailers(talk.stream(), "grpc-status", "14", "grpc-message", "etcdserver: request timed out");
    } else {
      talk.answer(talk.stream(), name);
    }
  }

  private CallStream watchOnFirst() throws Exception {
    while (true) {
      CallStream watch = cluster.open(WATCH, CallOptions.NONE);
      if (new String(Objects.requireNonNull(watch.next()), UTF_8).equals("first")) {
        return watch;
      }
      watch.close();
    }
  }

  private void awaitBothMeasured() throws Exception {
    for (boolean isMeasured = false; !isMeasured; ) {
      responseOf(ask(cluster, RANGE));
      cluster.lock.lock();
      try {
        isMeasured =
            cluster.usableConnections().stream().filter(one -> one.probes().rating.rank().isHealthy()).count() == 2;
      } finally {
        cluster.lock.unlock();
      }
    }
  }

  @Test
  void callsAndWatchesLeaveAMemberThatIsNotServing() throws Exception {
    try (CallStream watch = watchOnFirst()) {
      firstHealth = NOT_SERVING;

      assertThatThrownBy(watch::next).hasMessageContaining("another member is nearer or healthier");
      assertThat(List.of(responseOf(ask(cluster, PUT)), responseOf(ask(cluster, PUT)))).containsOnly("second");
    }
  }

  @Test
  void aWriteThatMayHaveBeenProcessedIsNotRepeated() throws Exception {
    awaitBothMeasured();
    isFirstUnavailable = true;
    int succeeded = 0;
    while (ask(cluster, PUT).handle((response, failure) -> failure == null).get()) {
      succeeded++;
    }

    assertThat(responseOf(ask(cluster, PUT))).isEqualTo("second");
    assertThat(puts).hasSize(succeeded + 2).endsWith("first", "second");
  }

  @Test
  void aSilentWatchResumesOnAnotherMember() throws Exception {
    awaitBothMeasured();
    CallStream silent = watchOnFirst();
    isFirstUnavailable = true; // it cannot regain its rank, however long the test takes

    silent.abandon();

    for (int i = 0; i < 2; i++) {
      assertThat(cluster.open(WATCH, CallOptions.NONE).next()).asString(UTF_8).isEqualTo("second");
    }
  }
}
