package dev.kvorum.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Plain HTTP requests on an HTTP/2 connection.
class HttpBesideGrpcTest {
  @AutoClose private final TestConnection client = new TestConnection();
  private final List<String> events = new ArrayList<>();
  private Runnable nextPiece = () -> {};

  private HttpExchange recorded(HttpExchange exchange) {
    exchange.whenClosed(() -> events.add("closed"));
    exchange.whenOver(() -> events.add("over"));
    return exchange;
  }

  private void readBody(HttpExchange exchange) {
    exchange.read(
        new HttpExchange.BodyReader() {
          @Override
          public void piece(ByteBuf piece, Runnable next) {
            events.add(piece.readableBytes() + " bytes");
            piece.release();
            nextPiece = next;
          }

          @Override
          public void ended() {
            events.add("ended");
          }

          @Override
          public void broken(IOException why) {
            events.add("broken");
          }
        });
  }

  @Test
  void eachRequestChoosesItsProtocolHoweverLateItComes() {
    client.advance(Duration.ofHours(1));
    HttpExchange first = recorded(client.http(1, "GET", true));
    client.call(3);
    client.http(5, "HEAD", true).answer(HttpAnswer.of(404, "a/b", "text"));
    assertThat(first.query().path()).isEqualTo("/page");
    assertThat(first.query().all("a")).containsExactly("b");
    assertThat(first.query().headers().get("Host")).isEqualTo("a");
    first.answer(HttpAnswer.of(200, "a/b", "text"));
    assertThat(client.read())
        .containsExactly(
            "5 HEADERS :status=404 content-length=4 content-type=a/b", "5 DATA 0 END",
            "1 HEADERS :status=200 content-length=4 content-type=a/b", "1 DATA 4", "1 DATA 0 END");
    assertThat(events).containsExactly("over");
  }

  @Test
  void aBodyIsDeliveredAsItsReaderAsks() {
    readBody(client.http(1, "POST", false));
    client.data(1, new byte[10], false);
    client.data(1, new byte[20], false);
    client.data(1, new byte[30], true);
    assertThat(events).containsExactly("10 bytes");
    nextPiece.run();
    client.read();
    assertThat(events).containsExactly("10 bytes", "50 bytes");
    nextPiece.run();
    assertThat(events).endsWith("ended");
  }

  @Test
  void aBodyThatStopsOrIsShorterThanAnnouncedIsBroken() {
    readBody(recorded(client.http(1, "POST", false)));
    client.advance(Duration.ofMinutes(1));
    assertThat(client.read()).containsExactly("1 RESET CANCEL");
    assertThat(events).containsExactly("broken", "closed", "over");
    client.headers(3, false, ":method", "POST", ":scheme", "http", ":path", "/", "content-length", "5");
    client.data(3, new byte[4], true);
    assertThat(client.read()).containsExactly("3 RESET PROTOCOL_ERROR");
  }

  @Test
  void anUnwantedBodyIsDiscardedUpToALimit() {
    client.http(1, "POST", false).answer(HttpAnswer.empty(405));
    for (int mebibytes = 0; mebibytes < 64; mebibytes++) {
      client.data(1, new byte[1 << 20], false);
      assertThat(client.read()).noneMatch(frame -> frame.contains("RESET"));
    }
    client.data(1, new byte[1], false);
    assertThat(client.read()).containsExactly("1 RESET NO_ERROR");
  }

  @Test
  void aResponseWaitsForItsReaderForAnyTime() {
    HttpStream response = recorded(client.http(1, "GET", true)).begin(HttpAnswer.empty(200));
    client.windowUpdate(0, 1 << 20);
    response.write(Unpooled.wrappedBuffer(new byte[200_000]));
    assertThat(response.isWritable()).isFalse();
    response.whenWritable(() -> events.add("writable"));
    client.read();
    client.advance(Duration.ofHours(1));
    client.windowUpdate(1, 100_000);
    client.advance(Duration.ofHours(1));
    assertThat(client.read()).isNotEmpty().allMatch(frame -> frame.startsWith("1 DATA"));
    assertThat(events).containsExactly("writable");
  }

  @Test
  void responsesThatTheClientDoesNotReadAreChargedExceptForOne() {
    HttpAnswer page = HttpAnswer.of(200, "a/b", new byte[400_000]);
    for (int stream = 1; stream <= 7; stream += 2) {
      client.http(stream, "GET", true).answer(page);
    }
    assertThat(client.read()).filteredOn(frame -> frame.contains("RESET")).containsExactly("7 RESET ENHANCE_YOUR_CALM");
    assertThat(client.memory.usedBytes()).isEqualTo(800_000);
  }

  @Test
  void aLongHeaderBlockContinuesInFurtherFrames() {
    String location = "/" + "x".repeat(40_000);
    client.http(1, "GET", true).answer(HttpAnswer.redirect(location, false));
    assertThat(client.read()).startsWith("1 HEADERS :status=307 content-length=0 location=" + location);
  }

  @Test
  void theLimitOnPingsDoesNotApplyToAClientOfPlainHttp() {
    client.http(1, "GET", true);
    for (int i = 0; i < 10; i++) {
      client.ping();
    }
    assertThat(client.read()).containsOnly("PING ACK");
  }

  @Test
  void aClientOfPlainHttpNeedNotAnswerPings() {
    client.http(1, "GET", true);
    client.advance(Duration.ofHours(2));
    assertThat(client.read()).containsExactly("PING 0");
    client.advance(Duration.ofHours(1));
    assertThat(client.channel.isOpen()).isTrue();
  }

  /// A client of the gateway ends each of its watches with a reset.
  @Test
  void resetRequestsOfTheGatewayAreNotCounted() {
    for (int stream = 1; stream <= 1_001; stream += 2) {
      readBody(client.http(stream, "POST", true));
      client.reset(stream);
    }
    assertThat(client.read()).isEmpty();
  }

  @Test
  void aFloodOfResetRequestsEndsTheConnection() {
    for (int stream = 1; stream <= 401; stream += 2) {
      client.http(stream, "GET", true);
      client.reset(stream);
    }
    assertThat(client.read()).containsExactly("GOAWAY 401 ENHANCE_YOUR_CALM too many reset streams");
  }
}
