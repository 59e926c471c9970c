package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.rpc.ScriptedServer.Talk;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Rules of RFC 9113, RFC 7541 and gRPC's HTTP/2 protocol.
class ProtocolRulesTest extends ScriptedTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    // case, frame type, flags, stream, payload, error code of the client's GOAWAY
    "DATA on stream 0, 0, 0, 0, 00, 1",
    "DATA on an idle stream, 0, 0, 3, 00, 1",
    "DATA without its pad length, 0, 8, 1, '', 6",
    "DATA with too much padding, 0, 8, 1, 0500, 1",
    "HEADERS on an even stream, 1, 4, 2, 88, 1",
    "HEADERS that use the dynamic table, 1, 4, 1, be, 9",
    "HEADERS that enlarge the dynamic table, 1, 4, 1, 2188, 9",
    "HEADERS with a late table size update, 1, 4, 1, 8820, 9",
    "RST_STREAM of 5 bytes, 3, 0, 1, 0000000700, 6",
    "RST_STREAM on stream 0, 3, 0, 0, 00000008, 1",
    "SETTINGS of 5 bytes, 4, 0, 0, 0003000000, 6",
    "SETTINGS on a stream, 4, 0, 1, '', 1",
    "SETTINGS ACK with a payload, 4, 1, 0, 000300000001, 6",
    "SETTINGS with a push value of 2, 4, 0, 0, 000200000002, 1",
    "SETTINGS with a window of 2 GiB, 4, 0, 0, 000480000000, 3",
    "SETTINGS with too small frames, 4, 0, 0, 000500003fff, 1",
    "SETTINGS with too large frames, 4, 0, 0, 000501000000, 1",
    "PUSH_PROMISE, 5, 4, 1, 00000002, 1",
    "PING of 4 bytes, 6, 0, 0, 00000000, 6",
    "PING on a stream, 6, 0, 1, 0000000000000000, 1",
    "GOAWAY on a stream, 7, 0, 1, 0000000000000000, 1",
    "WINDOW_UPDATE of 0, 8, 0, 0, 00000000, 1",
    "WINDOW_UPDATE beyond 2 GiB, 8, 0, 0, 7fffffff, 3",
    "CONTINUATION without HEADERS, 9, 4, 1, 88, 1"
  })
  void anInvalidFrameEndsTheConnectionWithGoAway(String name, int type, int flags, int stream, String hex, int code)
      throws Exception {
    CompletableFuture<byte[]> call = ask(connect(), PUT);
    try (Talk talk = server.greet()) {
      talk.await(Frame.DATA);
      talk.send(type, flags, stream, HexFormat.of().parseHex(hex));
      assertThat(ByteBuffer.wrap(talk.await(Frame.GOAWAY)).getInt(4)).isEqualTo(code);
      CallException failure = failureOf(call);
      assertThat(failure.code()).isEqualTo(GrpcCode.UNAVAILABLE);
      assertThat(failure.reached()).isTrue();
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "DATA before HEADERS, 0, 0, 0000000000",
    "WINDOW_UPDATE of 0, 8, 0, 00000000",
    "WINDOW_UPDATE beyond 2 GiB, 8, 0, 7fffffff",
    "an informational response that ends the stream, 1, 5, 0803313030"
  })
  void aStreamErrorEndsOnlyItsCall(String name, int type, int flags, String hex) throws Exception {
    Cluster cluster = connect();
    CompletableFuture<byte[]> call = ask(cluster, PUT);
    try (Talk talk = server.greet()) {
      talk.send(type, flags, talk.awaitCall(), HexFormat.of().parseHex(hex));
      assertThat(failureOf(call).code()).isEqualTo(GrpcCode.INTERNAL);
      CompletableFuture<byte[]> next = ask(cluster, PUT);
      talk.answer(talk.awaitCall(), "next");
      assertThat(responseOf(next)).isEqualTo("next");
    }
  }

  @ParameterizedTest
  @CsvSource({
    // HTTP status, content type, gRPC status, code, text
    "502, text/html, , UNAVAILABLE, 502 (Bad Gateway)",
    "503, application/grpc, , UNAVAILABLE, 503 (Service Unavailable)",
    "200, application/grpc, , UNKNOWN, no grpc-status",
    "200, application/grpc, x, UNKNOWN, malformed grpc-status",
    "204, text/plain, 14, UNAVAILABLE, from the proxy"
  })
  void theHttpStatusCountsOnlyWithoutAGrpcStatus(String http, String type, String grpc, GrpcCode code, String text)
      throws Exception {
    CompletableFuture<byte[]> call = ask(connect(), PUT);
    try (Talk talk = server.greet()) {
      String name = grpc == null ? "other" : "grpc-status";
      talk.trailers(
          talk.awaitCall(), ":status", http, "content-type", type, name, "" + grpc, "grpc-message", "from the proxy");
      assertThat(failureOf(call).code()).isEqualTo(code);
      assertThat(failureOf(call).text()).contains(text);
    }
  }

  @Test
  void reservedBitsAndUnknownFramesAreIgnored() throws Exception {
    CompletableFuture<byte[]> call = ask(connect(), PUT);
    try (Talk talk = server.accept()) {
      talk.send(Frame.SETTINGS, 0, 0, setting(Frame.INITIAL_WINDOW_SIZE, 0));
      int stream = talk.awaitCall();
      talk.send(Frame.SETTINGS, 0, 0, setting(0x99, 7));
      talk.send(0x42, 0xff, 9, new byte[3]);
      talk.send(Frame.WINDOW_UPDATE, 0, stream | 1 << 31, number(100 | 1 << 31));
      assertThat(talk.await(Frame.DATA)).endsWith(REQUEST);
      talk.answer(stream, "done");
      assertThat(responseOf(call)).isEqualTo("done");
    }
  }

  @Test
  void aSmallerHeaderTableIsConfirmedOnce() throws Exception {
    Cluster cluster = connect();
    ask(cluster, PUT);
    ask(cluster, PUT);
    try (Talk talk = server.accept()) {
      talk.send(Frame.SETTINGS, 0, 0, setting(Frame.HEADER_TABLE_SIZE, 0));
      assertThat(talk.await(Frame.HEADERS)).startsWith(0x20);
      assertThat(talk.await(Frame.HEADERS)).startsWith(0);
    }
  }

  @Test
  void aWaitingCallStartsWhenTheServerAllowsMoreStreams() throws Exception {
    CompletableFuture<byte[]> call = ask(connect(), PUT);
    try (Talk talk = server.accept()) {
      talk.send(Frame.SETTINGS, 0, 0, setting(Frame.MAX_CONCURRENT_STREAMS, 0));
      talk.sync();
      talk.send(Frame.SETTINGS, 0, 0, setting(Frame.MAX_CONCURRENT_STREAMS, 1));
      talk.answer(talk.awaitCall(), "done");
      assertThat(responseOf(call)).isEqualTo("done");
    }
  }

  @ParameterizedTest
  @CsvSource({"'a\nb', 1, non-printable", "a, 1000, maximum size (1000 bytes)"})
  void anInvalidTokenIsNotSent(String part, int repeats, String text) throws Exception {
    Credentials token = new Credentials.Token(part.repeat(repeats));
    CompletableFuture<byte[]> call = ask(connect(server.settings().withCredentials(token)), PUT);
    try (Talk talk = server.accept()) {
      talk.send(Frame.SETTINGS, 0, 0, setting(Frame.MAX_HEADER_LIST_SIZE, 1_000));
      assertThat(failureOf(call).text()).contains(text);
      assertThat(failureOf(call).reached()).isFalse();
    }
  }

  @Test
  void closingTheClientSendsGoAway() throws Exception {
    Cluster cluster = connect();
    try (Talk talk = server.greet()) {
      talk.sync();
      cluster.close();
      assertThat(talk.await(Frame.GOAWAY)).isEqualTo(new byte[8]);
      talk.awaitEnd();
    }
  }
}
