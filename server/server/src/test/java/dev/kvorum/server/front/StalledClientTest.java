package dev.kvorum.server.front;

import static dev.kvorum.server.front.TestConnection.BUDGET_BYTES;
import static dev.kvorum.server.front.TestConnection.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.server.http.HttpAnswer;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// What an HTTP/2 connection holds for its client, and when that costs the client its connection.
class StalledClientTest {
  private static final Duration STEP = Duration.ofMillis(250);
  private static final byte[] HALF_A_MESSAGE = Arrays.copyOf(message(0, new byte[100_000]), 50_000);

  @AutoClose private final TestConnection client = new TestConnection();

  /// For three seconds, the requests of other clients find no room.
  private void refuseOthers(Runnable eachStep) {
    for (int i = 0; i < 12 && client.channel.isOpen(); i++) {
      assertThat(client.memory.tryTake(BUDGET_BYTES)).isFalse();
      eachStep.run();
      client.advance(STEP);
    }
  }

  private void refuseOthers() {
    refuseOthers(() -> {});
  }

  private void sendUnreadResponse() {
    client.setting(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, 0);
    client.windowUpdate(0, 1 << 30);
    client.call(1).call.send(Encoded.wrap(new byte[150_000]));
  }

  @Test
  void aClientThatDoesNotReadKeepsItsConnectionWhileMemorySuffices() {
    sendUnreadResponse();
    for (int i = 0; i < 100; i++) {
      client.advance(STEP);
    }
    assertThat(client.channel.isOpen()).isTrue();
  }

  @Test
  void itLosesItWhenOthersAreRefused() {
    sendUnreadResponse();
    refuseOthers();
    assertThat(client.channel.isOpen()).isFalse();
    assertThat(client.memory.closedConnections()).isEqualTo(1);
  }

  @Test
  void itLosesItWhenOthersWait() {
    sendUnreadResponse();
    client.memory.countWaiter(1);
    for (int i = 0; i < 12; i++) {
      assertThat(client.channel.isOpen()).as("after %d steps", i).isEqualTo(i < 9);
      client.advance(STEP);
    }
  }

  @Test
  void pingsAreNoProgress() {
    sendUnreadResponse();
    client.http(3, "GET", true).answer(HttpAnswer.empty(200)); // lifts the limit on pings
    refuseOthers(client::ping);
    assertThat(client.channel.isOpen()).isFalse();
  }

  @Test
  void aSlowReaderKeepsItsConnection() {
    sendUnreadResponse();
    refuseOthers(() -> client.windowUpdate(1, 2_000));
    assertThat(client.channel.isOpen()).isTrue();
  }

  @Test
  void soDoesASlowReaderOfAVeryLargeResponse() {
    sendUnreadResponse();
    client.calls.getFirst().call.send(Encoded.wrap(new byte[5_000_000]));
    refuseOthers(() -> client.windowUpdate(1, 2_000));
    assertThat(client.channel.isOpen()).isTrue();
  }

  @Test
  void aClientThatStopsInARequestLosesItsConnection() {
    client.call(1).request(1);
    client.data(1, HALF_A_MESSAGE, false);
    refuseOthers();
    assertThat(client.channel.isOpen()).isFalse();
  }

  @Test
  void soDoesOneThatSendsLargeHeadersAndNoRequest() {
    client.call(1, "note", "x".repeat(10_000)).request(1);
    refuseOthers();
    assertThat(client.channel.isOpen()).isFalse();
  }

  @Test
  void aClientThatWaitsForTheServerKeepsItsConnection() {
    client.call(1).request(2);
    client.data(1, message(0, new byte[50_000]), true);
    client.call(3).request(2);
    client.data(3, message("watch"), false);
    refuseOthers();
    assertThat(client.channel.isOpen()).isTrue();
  }

  @Test
  void unfinishedHeadersAreLimitedByThePlan() {
    byte[] part = new byte[Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE];
    client.frame(Http2FrameTypes.HEADERS, 0, 1, part);
    long sent = part.length;
    for (; client.channel.isOpen(); sent += part.length) {
      client.frame(Http2FrameTypes.CONTINUATION, 0, 1, part);
    }
    long limit = client.memory.share(Part.CONNECTION_BUFFERS);
    assertThat(sent).isBetween(limit, limit + part.length);
  }
}
