package dev.kvorum.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.RealWorld;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Resource;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LargeRequestsTest {
  private static final int FIRST_BYTES = 16 * 1024;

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
    assertThat(connection.read()).contains("SETTINGS window=16384").noneMatch(frame -> frame.startsWith("3 "));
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

    assertThat(connection.read()).containsExactly("SETTINGS window=16384", "1 WINDOW " + (LARGE.length - FIRST_BYTES));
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
  void nothingWaitsWithoutFairAdmission() {
    fairness = fairness(false);
    send(1, LARGE);
    send(3, Arrays.copyOf(LARGE, FIRST_BYTES));

    assertThat(connection.read()).contains("3 WINDOW " + FIRST_BYTES).noneMatch(frame -> frame.contains("SETTINGS"));
  }
}
