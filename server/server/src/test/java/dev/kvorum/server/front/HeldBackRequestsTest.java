package dev.kvorum.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.RealWorld;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Resource;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HeldBackRequestsTest {
  private static final int FIRST_BYTES = 1024;

  /// The budget has room for one of these at a time.
  private static final byte[] LARGE = TestConnection.message(0, new byte[60_000]);

  private final TestConnection connection = new TestConnection();
  private Fairness fairness = fairness(true);

  @AfterEach
  void close() {
    connection.close();
    assertThat(fairness.delays().totals(Resource.MEMORY).waiting()).isZero();
  }

  private Fairness fairness(boolean isEnabled) {
    return new Fairness(isEnabled, RealWorld.create(1).clock(), connection.memory);
  }

  private RecordedCall open(int stream) {
    connection.headers(
        stream, false, ":method", "POST", ":scheme", "http", ":path", "/etcdserverpb.KV/Put", ":authority", "a",
        "content-type", "application/grpc");
    RecordedCall call = connection.calls.getLast().request(1);
    call.call.account().limitBy(fairness.memory().open(new ClientId("a", "1")));
    return call;
  }

  private RecordedCall send(int stream, byte[] bytes) {
    RecordedCall call = open(stream);
    connection.data(stream, bytes, false);
    return call;
  }

  @Test
  void aSecondLargeRequestWaitsForTheFirstWhileSmallOnesGoOn() {
    RecordedCall first = send(1, LARGE);
    connection.read();
    RecordedCall second = send(3, Arrays.copyOf(LARGE, FIRST_BYTES));
    assertThat(connection.read()).contains("SETTINGS window=1024").noneMatch(frame -> frame.startsWith("3 "));
    assertThat(send(5, TestConnection.message("small")).events).containsExactly("small");

    first.call.close(GrpcCode.OK, "");
    assertThat(connection.read()).contains("3 WINDOW " + (LARGE.length - FIRST_BYTES));
    connection.data(3, Arrays.copyOfRange(LARGE, FIRST_BYTES, LARGE.length), false);
    assertThat(second.events).containsExactly("60000 bytes");

    second.call.close(GrpcCode.OK, "");
    assertThat(connection.read()).contains("SETTINGS window=65536");
  }

  @Test
  void aRequestThatWasSentBeforeTheClientKnewOfTheNarrowWindowIsServed() {
    send(1, LARGE);

    assertThat(send(3, LARGE).events).containsExactly("60000 bytes");
    assertThat(connection.read()).noneMatch(frame -> frame.contains("RESET"));
  }

  @Test
  void theWaitingRequestsAreRefusedWhenTheOneBeforeThemTimesOut() {
    RecordedCall first = send(1, LARGE);
    send(3, Arrays.copyOf(LARGE, FIRST_BYTES));
    connection.advance(Duration.ofSeconds(7));
    first.call.close(GrpcCode.UNAVAILABLE, "");

    assertThat(connection.read()).anyMatch(frame -> frame.startsWith("3 ") && frame.contains("too many requests"));
  }

  @Test
  void aRequestMayWaitLongForOneThatIsSentSlowly() {
    RecordedCall first = send(1, Arrays.copyOf(LARGE, FIRST_BYTES));
    send(3, Arrays.copyOf(LARGE, FIRST_BYTES));
    connection.advance(Duration.ofSeconds(60));
    connection.data(1, Arrays.copyOfRange(LARGE, FIRST_BYTES, LARGE.length), false);
    first.call.close(GrpcCode.OK, "");

    assertThat(connection.read()).contains("3 WINDOW " + (LARGE.length - FIRST_BYTES));
  }

  @Test
  void aRequestThatIsArrivingKeepsAWindowWhenTheOthersAreNarrowed() {
    send(1, Arrays.copyOf(LARGE, 16_000));
    send(3, Arrays.copyOf(LARGE, FIRST_BYTES));

    assertThat(connection.read()).containsExactly("SETTINGS window=1024", "1 WINDOW " + (LARGE.length - FIRST_BYTES));
  }

  @Test
  void aCancelledRequestLeavesItsPlaceToTheNext() {
    send(1, LARGE);
    send(3, Arrays.copyOf(LARGE, FIRST_BYTES));
    send(5, Arrays.copyOf(LARGE, FIRST_BYTES));
    connection.reset(3);
    connection.reset(1);

    assertThat(connection.read()).contains("5 WINDOW " + (LARGE.length - FIRST_BYTES));
  }

  @Test
  void smallRequestsWaitTooButNotForLargeOnes() {
    byte[] small = TestConnection.message(0, new byte[20_000]);
    send(1, LARGE);
    send(3, Arrays.copyOf(LARGE, FIRST_BYTES));
    RecordedCall first = send(5, Arrays.copyOf(small, FIRST_BYTES));
    String rest = " WINDOW " + (small.length - FIRST_BYTES);
    assertThat(connection.read()).contains("5" + rest);
    for (int stream = 7; stream <= 15; stream += 2) {
      send(stream, Arrays.copyOf(small, FIRST_BYTES));
    }
    List<String> granted = connection.read();
    assertThat(granted).contains("7" + rest).doesNotContain("15" + rest);

    first.call.close(GrpcCode.OK, "");
    assertThat(connection.read()).anyMatch(frame -> frame.endsWith(rest) && !granted.contains(frame));
  }

  @Test
  void aStreamOfRequestsKeepsAWindowWhileOthersWait() {
    connection.call(1).request(100);
    connection.data(1, TestConnection.message("renew"), false);
    send(3, LARGE);
    send(5, Arrays.copyOf(LARGE, FIRST_BYTES));

    assertThat(connection.read()).contains("1 WINDOW " + (16_384 - FIRST_BYTES + 10));
  }

  @Test
  void theConnectionsWindowIsRefilledOnlyWhenTheClientKnowsOfTheNarrowWindows() {
    connection.call(1).request(100);
    send(3, Arrays.copyOf(LARGE, FIRST_BYTES));
    send(5, Arrays.copyOf(LARGE, FIRST_BYTES));
    for (int i = 0; i < 20; i++) {
      connection.data(1, LARGE, false);
    }
    connection.frame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, new byte[0]);
    connection.read();
    assertThat(connection.window).isEqualTo(65_535 - 20 * LARGE.length - 2 * FIRST_BYTES);

    connection.frame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, new byte[0]);
    assertThat(connection.read()).isEmpty();
    assertThat(connection.window)
        .as("the start, and what each of the three streams needs")
        .isEqualTo(65_535 + 65_536 + LARGE.length + FIRST_BYTES);
  }

  /// Otherwise many connections could send more than the budget before any of them is held back.
  @Test
  void requestsThatAreHeldBackGetNoRoomInTheConnectionsWindow() {
    assertThat(connection.window).isEqualTo(65_535);
    for (int stream = 1; stream < 40; stream += 2) {
      send(stream, Arrays.copyOf(LARGE, FIRST_BYTES));
    }
    connection.frame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, new byte[0]);
    connection.frame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, new byte[0]);
    connection.read();

    assertThat(connection.window).isBetween((long) LARGE.length, 3L * LARGE.length);
  }

  @Test
  void nothingWaitsWithoutFairAdmission() {
    fairness = fairness(false);
    send(1, LARGE);
    send(3, Arrays.copyOf(LARGE, 16_384));

    assertThat(connection.read()).contains("3 WINDOW 16384").noneMatch(frame -> frame.contains("SETTINGS"));
  }
}
