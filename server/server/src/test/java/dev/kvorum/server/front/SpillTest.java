package dev.kvorum.server.front;

import static dev.kvorum.server.front.TestConnection.BUDGET_BYTES;
import static dev.kvorum.server.front.TestConnection.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Clock;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Protection;
import dev.kvorum.member.request.RequestMemory;
import dev.kvorum.server.net.SpillFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Under pressure, requests wait for their turn in the temporary file, and output waits there for its client.
class SpillTest {
  private static final int LARGE_BYTES = 150_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(7);
  private static final Duration STALL = Duration.ofSeconds(1);
  private static final String REFUSED = "grpc-status=8 grpc-message=etcdserver: too many requests END";

  private final Queue<Runnable> disk = new ArrayDeque<>();
  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return client == null ? 0 : client.channel.eventLoop().ticker().nanoTime();
        }

        @Override
        public long wallMillis() {
          return 0;
        }
      };

  @TempDir Path directory;
  private TestConnection client;
  private RequestMemory requests;
  private long pressureBytes;

  @BeforeEach
  void connect() {
    client =
        new TestConnection(
            TestConnection.LIMITS,
            false,
            memory -> new SpillFile(directory, memory, STALL.toNanos(), disk::add, clock),
            call -> call.account().mayWaitIn(requests, new ClientId("client", "1")));
    requests = new RequestMemory(new Fairness(true, clock, client.memory), TIMEOUT.toNanos());
  }

  @AfterEach
  void close() {
    client.channel.close();
    settle();
    client.memory.give(pressureBytes);
    client.close();
  }

  /// Other clients hold nearly all of the budget.
  private void press() {
    pressureBytes = BUDGET_BYTES / 10 * 9;
    client.memory.force(pressureBytes);
  }

  /// Lets the disk and the event loop finish their work, and returns the frames of the server.
  private List<String> settle() {
    List<String> frames = new ArrayList<>(client.read());
    while (!disk.isEmpty()) {
      disk.remove().run();
      frames.addAll(client.read());
    }
    return frames;
  }

  private static byte[] content(int seed, int size) {
    byte[] bytes = new byte[size];
    new SplittableRandom(seed).nextBytes(bytes);
    return bytes;
  }

  private RecordedCall send(int stream, int size) {
    RecordedCall served = client.call(stream).request(2);
    client.data(stream, message(0, content(stream, size)), true);
    settle();
    return served;
  }

  private void answer(RecordedCall served) {
    served.call.close(GrpcCode.OK, "");
    settle();
  }

  @Test
  void withoutPressureNothingWaits() {
    RecordedCall served = send(1, LARGE_BYTES);

    assertThat(served.lastMessage).isEqualTo(content(1, LARGE_BYTES));
    assertThat(Protection.values()).allMatch(each -> client.memory.actions(each) == 0);
  }

  /// A proxy has one buffer for all streams of a connection, so one stream without a window stops them all.
  @Test
  void interleavedRequestsOfThreeBudgetsAllGetWindowsAndAreServedInTurn() {
    int count = 20;
    byte[][] messages = new byte[count][];
    for (int i = 0; i < count; i++) {
      client.call(2 * i + 1).request(2);
      messages[i] = message(0, content(i, LARGE_BYTES));
    }
    List<String> frames = new ArrayList<>();
    for (int at = 0; at < messages[0].length; at += 10_000) {
      int end = Math.min(at + 10_000, messages[0].length);
      for (int i = 0; i < count; i++) {
        client.data(2 * i + 1, Arrays.copyOfRange(messages[i], at, end), end == messages[i].length);
        frames.addAll(settle());
        assertThat(client.memory.usedBytes()).isLessThanOrEqualTo(BUDGET_BYTES);
      }
    }
    assertThat(frames).filteredOn(frame -> !frame.contains("WINDOW")).containsExactly("SETTINGS window=262144");

    for (int served = 0; served < count; served++) {
      RecordedCall next =
          client.calls.stream().filter(call -> call.events.size() == 2).findFirst().orElseThrow();
      assertThat(next.lastMessage).isEqualTo(content(client.calls.indexOf(next), LARGE_BYTES));
      answer(next);
    }
    assertThat(client.memory.actions(Protection.SPILL)).isPositive();
    assertThat(client.memory.actions(Protection.REFUSAL)).isZero();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aBurstOfSmallCallsWaitsWithoutTheFile() {
    int count = BUDGET_BYTES / 2_000;
    for (int i = 0; i < count; i++) {
      client.call(2 * i + 1).request(2);
    }
    for (int i = 0; i < count; i++) {
      client.data(2 * i + 1, message("put " + i), true);
    }
    settle();

    for (int i = 0; i < count; i++) {
      assertThat(client.calls.get(i).events).containsExactly("put " + i, "half-close");
      answer(client.calls.get(i));
    }
    assertThat(client.memory.actions(Protection.REQUEST_WAIT)).isPositive();
    assertThat(client.memory.actions(Protection.SPILL)).isZero();
  }

  @Test
  void aRequestThatIsStillArrivingDelaysNoOther() {
    press();
    client.call(1).request(2);
    client.data(1, message(0, content(1, LARGE_BYTES)), false);

    assertThat(send(3, LARGE_BYTES).lastMessage).isEqualTo(content(3, LARGE_BYTES));
  }

  @Test
  void aStalledUploadLeavesTheMemoryUnderPressure() {
    RecordedCall served = client.call(1).request(2);
    byte[] message = message(0, content(1, LARGE_BYTES));
    client.data(1, Arrays.copyOf(message, 100_000), false);
    assertThat(client.memory.usedBytes()).isGreaterThan(100_000);
    press();
    passTwoChecks();
    assertThat(client.memory.usedBytes()).isEqualTo(pressureBytes);

    client.data(1, Arrays.copyOfRange(message, 100_000, message.length), true);
    settle();
    assertThat(served.lastMessage).isEqualTo(content(1, LARGE_BYTES));
  }

  private void passTwoChecks() {
    for (int i = 0; i < 2; i++) {
      client.advance(Duration.ofMillis(250));
      settle();
    }
  }

  @Test
  void aCompressedRequestWaitsForTheRoomOfItsContent() throws IOException {
    press();
    RecordedCall first = send(1, LARGE_BYTES);
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
      out.write(new byte[LARGE_BYTES]);
    }
    RecordedCall second = client.call(3, "grpc-encoding", "gzip").request(2);
    client.data(3, message(1, compressed.toByteArray()), true);
    settle();
    assertThat(second.events).isEmpty();

    answer(first);
    assertThat(second.lastMessage).isEqualTo(new byte[LARGE_BYTES]);
  }

  @Test
  void aCancelledRequestLeavesItsPlaceToTheNext() {
    press();
    RecordedCall first = send(1, LARGE_BYTES);
    RecordedCall cancelled = send(3, LARGE_BYTES);
    RecordedCall last = send(5, LARGE_BYTES);
    client.reset(3);
    answer(first);

    assertThat(cancelled.events).containsExactly("closed");
    assertThat(last.lastMessage).isEqualTo(content(5, LARGE_BYTES));
  }

  @Test
  void theWaitingRequestsTimeOutWithTheOneBeforeThem() {
    press();
    RecordedCall first = send(1, LARGE_BYTES);
    send(3, LARGE_BYTES);
    client.advance(TIMEOUT);
    RecordedCall recent = send(5, LARGE_BYTES);
    first.call.close(GrpcCode.UNAVAILABLE, "etcdserver: request timed out");

    assertThat(settle()).anyMatch(frame -> frame.matches("3 HEADERS.*grpc-status=14.*request timed out END"));
    assertThat(recent.lastMessage).isEqualTo(content(5, LARGE_BYTES));
  }

  @Test
  void aSecondMessageAfterAWaitingOneIsAnError() {
    press();
    client.call(1).request(2);
    client.data(1, message("one"), false);
    client.data(1, message("two"), true);

    assertThat(settle()).anyMatch(frame -> frame.matches("1 HEADERS.*grpc-status=13.*Too many requests END"));
  }

  @Test
  void withoutAUsableFileLargeRequestsAreRefusedAndSmallOnesServed() throws IOException {
    Files.delete(directory);
    press();
    client.call(1).request(2);
    client.data(1, message(0, content(1, 10_000)), true);

    assertThat(settle()).anyMatch(frame -> frame.startsWith("1 HEADERS") && frame.endsWith(REFUSED));
    assertThat(client.calls.getFirst().events).containsExactly("closed");
    assertThat(send(3, 1_000).lastMessage).isEqualTo(content(3, 1_000));
    assertThat(client.memory.actions(Protection.REFUSAL)).isOne();
  }

  @Test
  void theConnectionPausesWhileTheDiskIsBehindButNotForLong() {
    press();
    client.call(1).request(2);
    client.data(1, Arrays.copyOf(message(0, content(1, LARGE_BYTES)), 100_000), false);
    assertThat(client.channel.config().isAutoRead()).isFalse();
    settle();
    assertThat(client.channel.config().isAutoRead()).isTrue();

    client.call(3).request(2);
    client.data(3, Arrays.copyOf(message(0, content(3, LARGE_BYTES)), 100_000), false);
    assertThat(client.channel.config().isAutoRead()).isFalse();
    client.advance(STALL);
    assertThat(client.channel.config().isAutoRead()).isTrue();
  }

  private void respond(RecordedCall served, byte[] response) {
    served.call.account().lifetime().chargeAnswer(response.length, () -> {});
    served.call.send(Encoded.wrap(response));
    served.call.account().lifetime().end();
    answer(served);
  }

  @Test
  void unreadResponsesLeaveTheMemoryUnderPressureAndArriveWhole() {
    for (int stream = 1; stream <= 5; stream += 2) {
      respond(send(stream, 10), content(stream, LARGE_BYTES));
    }
    passTwoChecks();
    assertThat(client.memory.usedBytes()).as("without pressure").isGreaterThan(3 * LARGE_BYTES);
    press();
    passTwoChecks();
    assertThat(client.memory.usedBytes()).isEqualTo(pressureBytes);

    client.reset(3);
    for (int i = 0; i < 40; i++) {
      List.of(0, 0, 1, 5).forEach(stream -> client.windowUpdate(stream, 5_000));
      settle();
    }
    for (int stream : List.of(1, 5)) {
      assertThat(client.dataOf(stream)).isEqualTo(message(0, content(stream, LARGE_BYTES)));
    }
    assertThat(client.calls).allMatch(call -> call.events.contains("closed"));
  }

  @Test
  void aSpilledResponseGetsItsPartOfANarrowConnectionWindow() {
    respond(send(1, 10), content(1, LARGE_BYTES));
    press();
    passTwoChecks();
    send(3, 10).call.send(Encoded.wrap(new byte[10 * LARGE_BYTES]));
    List.of(1, 3).forEach(stream -> client.windowUpdate(stream, 10 * LARGE_BYTES));

    for (int i = 0; i < 20; i++) {
      client.windowUpdate(0, 16_384);
      settle();
    }
    assertThat(client.dataOf(1)).isEqualTo(message(0, content(1, LARGE_BYTES)));
  }

  @Test
  void interleavedUploadsOfOneConnectionLeaveAFifthOfTheFile() {
    press();
    long fileBytes = 8 * client.memory.plan().heapBytes();
    int count = (int) (fileBytes / LARGE_BYTES * 9 / 10);
    byte[] message = message(0, new byte[LARGE_BYTES]);
    for (int i = 0; i < count; i++) {
      client.call(2 * i + 1).request(2);
      client.data(2 * i + 1, Arrays.copyOf(message, 2_000), false);
      settle();
    }
    for (int i = 0; i < count; i++) {
      client.data(2 * i + 1, Arrays.copyOfRange(message, 2_000, message.length), false);
      settle();
    }

    long kept = client.calls.stream().filter(call -> call.events.isEmpty()).count();
    long entryBytes = Math.ceilDiv(LARGE_BYTES, 16_384) * 16_384L;
    assertThat(kept * entryBytes).isBetween(fileBytes * 7 / 10, fileBytes * 4 / 5 + entryBytes);
  }

  @Test
  void aResponseStaysInMemoryIfTheFileFails() throws IOException {
    Files.delete(directory);
    respond(send(1, 10), content(1, LARGE_BYTES));
    press();
    passTwoChecks();
    assertThat(client.memory.usedBytes()).isGreaterThan(pressureBytes + LARGE_BYTES);

    List.of(0, 1).forEach(stream -> client.windowUpdate(stream, LARGE_BYTES));
    settle();
    assertThat(client.dataOf(1)).isEqualTo(message(0, content(1, LARGE_BYTES)));
  }
}
