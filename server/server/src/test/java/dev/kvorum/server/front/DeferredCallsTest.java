package dev.kvorum.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.GrpcCode;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeferredCallsTest {
  private static final int STREAM = 2 * DeferredCalls.STREAMS_MIN + 1;

  private final TestConnection connection = new TestConnection();

  @BeforeEach
  void openManyStreams() {
    for (int stream = 1; stream < STREAM; stream += 2) {
      connection.call(stream).call.account().close(); // the budget of this test is small
    }
    connection.calls.clear();
  }

  @AfterEach
  void close() {
    connection.close();
    assertThat(connection.memory.usedBytes()).isZero();
  }

  private void open(String method) {
    open(STREAM, method);
  }

  private void open(int stream, String method) {
    connection.headers(
        stream, false, ":method", "POST", ":scheme", "http", ":path", "/etcdserverpb." + method, ":authority", "a",
        "content-type", "application/grpc", "grpc-timeout", "1S");
  }

  @Test
  void aCallTakesLittleMemoryUntilItsRequestArrives() {
    open("KV/Range");
    assertThat(connection.calls).isEmpty();
    assertThat(connection.memory.usedBytes()).isBetween((long) DeferredCalls.STREAM_BYTES, 1024L);

    connection.data(STREAM, TestConnection.message("key"), false);
    RecordedCall call = connection.calls.getLast().request(1);
    connection.read();

    assertThat(call.events).containsExactly("key");
  }

  @Test
  void smallCallsTakeTurnsAndOthersPassThem() {
    int runningMax = (int) (TestConnection.BUDGET_BYTES / DeferredCalls.BUDGET_BYTES_PER_CALL) + 1;
    int next = STREAM;
    for (int i = 0; i < runningMax + 2; i++, next += 2) {
      open(next, "KV/Range");
      connection.data(next, TestConnection.message("key" + i), true);
    }
    assertThat(connection.calls).hasSize(runningMax);
    open(next, "Lease/LeaseKeepAlive");
    assertThat(connection.calls).hasSize(runningMax + 1);

    connection.reset(next - 4);
    connection.calls.getFirst().call.close(GrpcCode.OK, "");
    connection.read();
    RecordedCall last = connection.calls.getLast().request(1);
    connection.read();

    assertThat(connection.calls).hasSize(runningMax + 2);
    assertThat(last.events).startsWith("key" + (runningMax + 1));
  }

  @Test
  void aCancelledCallLeavesNoCharge() {
    open("KV/Range");
    connection.reset(STREAM);

    assertThat(connection.memory.usedBytes()).isZero();
  }

  @Test
  void theDeadlineEndsItWithItsStatus() {
    open("KV/Range");
    connection.advance(Duration.ofSeconds(2));

    assertThat(connection.read()).anyMatch(frame -> frame.contains("context deadline exceeded"));
  }

  @Test
  void aCallStartsAtOnceIfHalfOfTheBudgetIsUsed() {
    connection.memory.force(TestConnection.BUDGET_BYTES / 2);
    open("KV/Range");
    connection.memory.give(TestConnection.BUDGET_BYTES / 2);

    assertThat(connection.calls).hasSize(1);
  }
}
