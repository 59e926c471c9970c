package dev.kvorum.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A burst of small calls waits in its client, because the server tells the client how many streams to open.
class AnnouncedStreamsTest {
  private final TestConnection connection = new TestConnection();
  private final int callsMax = connection.memory.plan().shortCallsMax();

  @AfterEach
  void close() {
    connection.close();
  }

  private void open(int number, String method) {
    connection.headers(
        2 * number + 1, false, ":method", "POST", ":scheme", "http", ":path", "/" + method, ":authority", "a",
        "content-type", "application/grpc");
    connection.calls.getLast().call.account().close(); // the budget of this test has room for only a few calls
    connection.read();
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcdserverpb.KV/Range", "etcdserverpb.Lease/LeaseGrant"})
  void shortCallsAreLimitedButNotRefusedForIt(String method) {
    for (int i = 0; i <= callsMax; i++) {
      open(i, method);
    }

    assertThat(connection.announcedStreams).isEqualTo(callsMax);
    assertThat(connection.calls).hasSize(callsMax + 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcdserverpb.Watch/Watch", "etcdserverpb.Lease/LeaseKeepAlive", "v3lockpb.Lock/Lock"})
  void streamsThatStayOpenLeaveRoomForCalls(String method) {
    for (int i = 1; i <= 2 * callsMax; i++) {
      open(i, method);

      assertThat(connection.announcedStreams - i).isBetween(callsMax / 4 * 3L, (long) callsMax);
    }
  }
}
