package dev.kvorum.server.front;

import static dev.kvorum.server.front.TestConnection.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.node.call.CallAccount;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// gRPC's framing, statuses and limits, as a client sees them.
class GrpcCallTest {
  private static final String HEADERS = "1 HEADERS :status=200 content-type=application/grpc";

  @AutoClose private final TestConnection client = new TestConnection();

  private static String status(int code, String text) {
    return HEADERS + " grpc-status=" + code + " grpc-message=" + text + " END";
  }

  private static byte[] gzip(byte[] content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(content);
    }
    return message(1, bytes.toByteArray());
  }

  @Test
  void aUnaryCallIsAnsweredWithHeadersOneMessageAndTrailers() {
    RecordedCall served = client.call(1, "token", "old", "token", "new").request(2);
    client.data(1, message("question"), true);
    assertThat(served.call.method()).isEqualTo("a.B/C");
    assertThat(served.call.token()).isEqualTo("new");
    served.call.send(Encoded.wrap(new byte[] {7}));
    served.call.close(GrpcCode.OK, "");
    assertThat(served.events).containsExactly("question", "half-close");
    assertThat(client.read()).containsExactly(HEADERS, "1 DATA 6", "1 HEADERS grpc-status=0 END");
    assertThat(client.dataOf(1)).isEqualTo(message(0, new byte[] {7}));
    assertThat(served.events).endsWith("closed");
    assertThat(client.memory.usedBytes()).isZero();
  }

  @Test
  void responsesThatWaitInTheEventLoopShareOneWrite() {
    for (int stream = 1; stream < 100; stream += 2) {
      client.call(stream);
    }
    for (RecordedCall served : client.calls) {
      served.call.loop().execute(() -> served.call.send(Encoded.EMPTY));
    }
    assertThat(client.read()).hasSize(100);
    assertThat(client.writes).isOne();
  }

  @Test
  void anErrorWithoutMessagesIsOneBlockWithPercentEncodedText() {
    client.call(1).call.close(GrpcCode.NOT_FOUND, " 100% größer\n");
    assertThat(client.read()).containsExactly(status(5, "%20100%25 gr%C3%B6%C3%9Fer%0A"), "1 RESET NO_ERROR");
    client.data(1, message("late"), true);
    assertThat(client.read()).as("frames that were on their way are ignored").isEmpty();
  }

  @Test
  void messagesAreDeliveredOnlyOnRequestAndBeforeTheHalfClose() {
    RecordedCall served = client.call(1);
    client.data(1, ByteBuffer.allocate(17).put(message("a")).put(message("")).put(message("c")).array(), true);
    assertThat(served.events).isEmpty();
    served.request(2);
    assertThat(served.events).as("not from within request").isEmpty();
    client.read();
    assertThat(served.events).containsExactly("a", "");
    served.request(1);
    client.read();
    assertThat(served.events).containsExactly("a", "", "c", "half-close");
  }

  @Test
  void aMessageMayArriveByteByByte() {
    RecordedCall served = client.call(1).request(1);
    for (byte next : message("question")) {
      client.data(1, new byte[] {next}, false);
    }
    assertThat(served.events).containsExactly("question");
  }

  @Test
  void aRequestThatEndsInAMessageFails() {
    RecordedCall served = client.call(1).request(1);
    client.data(1, Arrays.copyOf(message("question"), 7), true);
    assertThat(client.read()).containsExactly(status(13, "unexpected EOF"));
    assertThat(served.events).containsExactly("closed");
  }

  @Test
  void aMessageAboveTheLimitIsRefusedByItsPrefix() {
    client.call(1).request(1);
    client.data(1, new byte[] {0, -1, -1, -1, -1}, false);
    assertThat(client.read()).startsWith(status(8, "grpc: received message larger than max (4294967295 vs. 200000)"));
  }

  @Test
  void aMessageIsChargedAsItArrives() {
    client.call(1).request(1);
    long before = client.memory.usedBytes();
    assertThat(before).isBetween(CallAccount.CALL_BYTES, CallAccount.CALL_BYTES + 1024);
    client.data(1, Arrays.copyOf(message(0, new byte[200_000]), 10_005), false);
    assertThat(client.memory.usedBytes()).isEqualTo(before + 20_000);
  }

  @Test
  void aMessageWithoutRoomInTheBudgetIsRefused() {
    client.call(1).request(1);
    client.memory.force(TestConnection.BUDGET_BYTES);
    client.data(1, message(0, new byte[5_000]), true);
    client.grpc(3);
    client.memory.give(TestConnection.BUDGET_BYTES);
    String refusal = status(8, "etcdserver: too many requests");
    assertThat(client.read()).startsWith(refusal, refusal.replaceFirst("1", "3"));
  }

  @Test
  void aRefusedMessageMakesRoomForTheOthersOfTheSameRead() {
    RecordedCall refused = client.call(1).request(1);
    RecordedCall served = client.call(3).request(1);
    byte[] whole = message("a".repeat(16_000));
    byte[] rest = Arrays.copyOfRange(whole, 10_000, whole.length);
    client.data(1, Arrays.copyOf(whole, 10_000), false);
    client.data(3, Arrays.copyOf(whole, 10_000), false);
    long others = TestConnection.BUDGET_BYTES - client.memory.usedBytes() - 1_000;
    client.memory.force(others);
    client.dataInOneRead(rest, 1, 3);
    client.memory.give(others);
    assertThat(refused.events).containsExactly("closed");
    assertThat(served.events).containsExactly("16000 bytes");
  }

  @Test
  void gzipIsInflatedAndChargedUpToTheLimit() throws IOException {
    RecordedCall served = client.call(1, "grpc-encoding", "gzip").request(3);
    byte[] largest = new byte[TestConnection.MESSAGE_BYTES_MAX];
    Arrays.fill(largest, (byte) 3);
    client.data(1, message("plain"), false);
    client.data(1, gzip(largest), false);
    assertThat(served.events).containsExactly("plain", "200000 bytes");
    assertThat(served.lastMessage).isEqualTo(largest);
    assertThat(client.memory.usedBytes()).isGreaterThan(2L * largest.length);
    client.data(1, gzip(new byte[largest.length + 1]), true);
    assertThat(client.read())
        .containsExactly(status(8, "grpc: received message after decompression larger than max 200000"));
  }

  @ParameterizedTest
  @CsvSource({
    "identity, 1, 13, grpc: compressed flag set with identity or empty encoding",
    "gzip, 2, 13, grpc: received unexpected payload format 2",
    "gzip, 1, 13, grpc: failed to decompress the message: Not in GZIP format",
    "zstd, 0, 12, grpc: Decompressor is not installed for grpc-encoding \"zstd\""
  })
  void whatCannotBeDecompressedIsRefused(String encoding, int flag, int code, String text) {
    client.grpc(1, "grpc-encoding", encoding);
    client.calls.forEach(served -> served.request(1));
    client.data(1, message(flag, new byte[30]), true);
    assertThat(client.read()).startsWith(status(code, text));
  }

  @Test
  void aCallEndsAtItsDeadline() {
    String expired =
        " HEADERS :status=200 content-type=application/grpc grpc-status=4 grpc-message=context deadline exceeded END";
    client.call(1, "grpc-timeout", "1H");
    client.call(3, "grpc-timeout", "2S");
    client.call(5, "grpc-timeout", "500m");
    client.call(7, "grpc-timeout", "99999999H");
    client.advance(Duration.ofMillis(499));
    assertThat(client.read()).isEmpty();
    client.advance(Duration.ofMillis(1));
    assertThat(client.read()).containsExactly(5 + expired, "5 RESET NO_ERROR");
    client.reset(3);
    client.advance(Duration.ofMinutes(59));
    assertThat(client.read()).isEmpty();
    client.advance(Duration.ofMinutes(1));
    assertThat(client.read()).containsExactly(1 + expired, "1 RESET NO_ERROR");
  }

  @ParameterizedTest
  @CsvSource({"0n, 4", "S, 13", "5, 13", "5s, 13", "-5S, 13", "123456789S, 13"})
  void aTimeoutThatIsOverOrMalformedStartsNoCall(String timeout, int code) {
    client.grpc(1, "grpc-timeout", timeout);
    assertThat(client.read().getFirst()).contains("grpc-status=" + code + " ").endsWith("END");
    assertThat(client.calls).isEmpty();
  }

  @Test
  void aRequestNeedsAnAuthorityAndTheMethodPost() {
    client.headers(1, true, ":method", "POST", ":scheme", "http", ":path", "/a/b", "content-type", "application/grpc");
    client.headers(
        3, true, ":method", "GET", ":scheme", "http", ":path", "/a/b", "host", "a", "content-type",
        "application/grpc+proto");
    assertThat(client.read())
        .satisfiesExactly(
            first -> assertThat(first).contains(":status=400", "no host or :authority header present"),
            second -> assertThat(second).contains(":status=405", "which should be POST"));
  }

  @Test
  void aPortWithoutHttpRejectsOtherContentTypes() {
    try (TestConnection grpcOnly = new TestConnection(TestConnection.LIMITS, false)) {
      grpcOnly.headers(1, true, ":method", "GET", ":scheme", "http", ":path", "/health", ":authority", "a");
      assertThat(grpcOnly.read()).singleElement().asString().contains(":status=415", "grpc-status=3");
    }
  }

  @Test
  void aFailureOfTheHandlerEndsOnlyItsCall() {
    client.call(1).request(1);
    RecordedCall other = client.call(3).request(1);
    client.data(1, message("throw"), true);
    client.data(3, message("question"), false);
    assertThat(client.read()).containsExactly(status(2, "Application error processing RPC"));
    assertThat(other.events).containsExactly("question");
  }

  @Test
  void aMessageInChunksIsOneMessageAndCannotEndEarly() {
    GrpcCall call = client.call(1).call;
    call.startMessage(3);
    call.sendChunk(Encoded.wrap(new byte[] {1}));
    call.sendChunk(Encoded.wrap(new byte[] {2, 3}));
    client.read();
    assertThat(client.dataOf(1)).isEqualTo(message(0, new byte[] {1, 2, 3}));
    call.startMessage(3);
    call.close(GrpcCode.OK, "");
    assertThat(client.read()).containsExactly("1 DATA 5", "1 RESET CANCEL");
  }
}
