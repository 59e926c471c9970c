package dev.kvorum.server;

import static dev.kvorum.server.RawConnection.PREFACE;
import static dev.kvorum.server.RawConnection.call;
import static dev.kvorum.server.RawConnection.frame;
import static dev.kvorum.server.RawConnection.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.etcdserverpb.StatusRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients that keep to the letter of HTTP/2 and mean no good.
class FloodsTest {
  private static final int HEADERS = 1;
  private static final int RESET = 3;
  private static final int CONTINUATION = 9;

  @TempDir Path directory;
  private EtcdServer server;

  @BeforeEach
  void start() throws Exception {
    server = TestServer.start(directory);
  }

  /// Whatever was done to it, the next client is served, and nothing is held any more.
  @AfterEach
  void serves() throws Exception {
    try (RawConnection other = connect()) {
      byte[] status = RawConnection.message(1, StatusRequest.getDefaultInstance(), true);
      other.send(join(PREFACE, call(1, "etcdserverpb.Maintenance/Status"), status));
      assertThat(other.awaitAnswer(1)).as("ended without an answer").isFalse();
    }
    TestServer.stopWhenIdle(server);
  }

  private RawConnection connect() throws IOException {
    return new RawConnection(server.clientAddresses().getFirst());
  }

  @Test
  void headersWithoutEndEndTheConnection() throws Exception {
    ByteArrayOutputStream literals = new ByteArrayOutputStream();
    while (literals.size() < 16_000) {
      literals.writeBytes(new byte[] {0, 1, 'a', 1, 'b'});
    }
    byte[] more = frame(CONTINUATION, 0, 1, literals.toByteArray());
    try (RawConnection flood = connect()) {
      flood.send(join(PREFACE, frame(HEADERS, 0, 1, literals.toByteArray())));
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 4_000; i++) {
                  flood.send(more);
                }
              })
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void callsThatAreTakenBackAtOnceHoldUpNobodyElse() throws Exception {
    try (RawConnection flood = connect()) {
      flood.send(PREFACE);
      for (int stream = 1; stream < 10_000; stream += 2) {
        byte[] cancelled = ByteBuffer.allocate(4).putInt(8).array();
        flood.send(join(call(stream, "etcdserverpb.Watch/Watch"), frame(RESET, 0, stream, cancelled)));
      }
    } catch (IOException endedByTheServer) {
      assertThat(endedByTheServer).hasMessageMatching("(?i)broken pipe|connection reset.*");
    }
  }
}
