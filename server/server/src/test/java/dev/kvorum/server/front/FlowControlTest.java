package dev.kvorum.server.front;

import static dev.kvorum.server.front.TestConnection.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2CodecUtil;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Windows and back-pressure in both directions.
class FlowControlTest {
  private static final int CONNECTION_WINDOW_BYTES = 16 << 20;
  private static final int WINDOW_BYTES = 64 * 1024;

  @AutoClose private final TestConnection client = new TestConnection();

  private static byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    new SplittableRandom(count).nextBytes(bytes);
    return bytes;
  }

  private List<String> dataFrames() {
    return client.read().stream().filter(frame -> frame.contains("DATA")).toList();
  }

  @Test
  void aResponseWaitsForBothWindowsAndItsTrailersFollowIt() {
    RecordedCall served = client.call(1);
    client.data(1, new byte[0], true);
    served.call.send(Encoded.wrap(bytes(200_000)));
    served.call.close(GrpcCode.OK, "");
    client.read();
    assertThat(client.dataOf(1)).hasSize(65_535);
    client.windowUpdate(1, 1 << 20);
    assertThat(client.read()).isEmpty();
    assertThat(client.memory.usedBytes()).as("the call is still charged").isPositive();
    client.windowUpdate(0, 1 << 20);
    assertThat(client.read()).endsWith("1 HEADERS grpc-status=0 END");
    assertThat(client.dataOf(1)).isEqualTo(message(0, bytes(200_000)));
    assertThat(served.events).containsExactly("half-close", "closed");
  }

  @Test
  void aChangeOfTheInitialWindowAppliesToOpenStreams() {
    GrpcCall call = client.call(1).call;
    call.send(Encoded.wrap(bytes(95)));
    client.setting(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, 10);
    call.send(Encoded.wrap(bytes(95)));
    client.windowUpdate(1, 90);
    assertThat(dataFrames()).containsExactly("1 DATA 100");
    client.setting(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, 17);
    assertThat(dataFrames()).containsExactly("1 DATA 7");
  }

  @Test
  void streamsTakeTurnsAndABlockedOneDelaysNoOther() {
    client.setting(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, 0);
    client.windowUpdate(0, 1 << 20);
    List<RecordedCall> calls = List.of(client.call(1), client.call(3), client.call(5));
    client.windowUpdate(3, 1 << 20);
    client.windowUpdate(5, 1 << 20);
    calls.forEach(served -> served.call.send(Encoded.wrap(bytes(20_000))));
    assertThat(dataFrames()).containsExactly("3 DATA 16384", "5 DATA 16384", "3 DATA 3621", "5 DATA 3621");
  }

  @Test
  void aCallIsNotReadyWhileTheSocketIsFull() {
    client.setting(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, 1 << 30);
    client.windowUpdate(0, 1 << 30);
    RecordedCall served = client.call(1);
    client.read();
    client.setReading(false);
    int sent = 0;
    for (; served.call.isReady(); sent++) {
      served.call.send(Encoded.wrap(bytes(1019)));
    }
    assertThat(sent).isEqualTo(64);
    assertThat(client.read()).isEmpty();
    client.setReading(true);
    assertThat(client.read().getFirst()).startsWith("1 HEADERS");
    assertThat(client.dataOf(1)).hasSize(64 * 1024);
    assertThat(served.events).containsExactly("ready");
  }

  @Test
  void aLargeMessageIsCopiedOnlyAsFastAsTheSocketTakesIt() {
    client.setting(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, 1 << 30);
    client.windowUpdate(0, 1 << 30);
    client.call(1).call.send(Encoded.wrap(bytes(3_000_000)));
    client.read();
    assertThat(client.dataOf(1)).isEqualTo(message(0, bytes(3_000_000)));
    assertThat(3_000_000 / client.writes).as("bytes per write").isBetween(50_000, 82_000);
  }

  @Test
  void theClientsWindowGrowsOnlyByWhatTheCallHasRead() {
    RecordedCall served = client.call(1);
    client.data(1, message(0, bytes(WINDOW_BYTES - 5)), false);
    assertThat(client.read()).isEmpty();
    served.request(1);
    assertThat(client.read()).containsExactly("1 WINDOW " + WINDOW_BYTES);
    assertThat(served.lastMessage).isEqualTo(bytes(WINDOW_BYTES - 5));
  }

  @Test
  void aLargeRequestEnlargesTheWindowSoThatTheNextOneNeedsNoUpdate() {
    byte[] large = message(0, bytes(100_000));
    client.call(1).request(1);
    client.data(1, Arrays.copyOf(large, 100), false);
    assertThat(client.read()).containsExactly("SETTINGS window=" + 2 * large.length);
    RecordedCall next = client.call(3);
    client.data(3, large, true);
    next.request(1);
    assertThat(client.read()).isEmpty();
    assertThat(next.events).containsExactly("100000 bytes", "half-close");
  }

  @Test
  void theWindowGrowsOnlyWithinThePlan() {
    client.call(1).request(1);
    client.data(1, Arrays.copyOf(message(0, bytes(TestConnection.MESSAGE_BYTES_MAX)), 100), false);
    assertThat(client.read()).containsExactly("SETTINGS window=" + TestConnection.BUDGET_BYTES / 4);
  }

  @Test
  void theConnectionsWindowIsOpenFromTheStartAndIsRefilled() {
    assertThat(client.window).isEqualTo(CONNECTION_WINDOW_BYTES);
    RecordedCall served = client.call(1);
    for (int sent = 0; sent < CONNECTION_WINDOW_BYTES / 4; sent += 16_384) {
      assertThat(client.window).isEqualTo(CONNECTION_WINDOW_BYTES - sent);
      served.request(1);
      client.data(1, message(0, bytes(16_384 - 5)), false);
      client.read();
    }
    assertThat(client.window).isEqualTo(CONNECTION_WINDOW_BYTES);
  }

  @Test
  void aDataFrameIsPassedOnWhileItArrives() {
    RecordedCall served = client.call(1).request(2);
    byte[] message = message(0, bytes(10_000));
    ByteBuf frame = Unpooled.buffer().writeMedium(message.length).writeShort(1).writeInt(1).writeBytes(message);
    client.channel.writeInbound(frame.readBytes(6_000));
    assertThat(served.call.account().requestBytes()).isEqualTo(6_000 - 9 - 5);
    client.channel.writeInbound(frame.readBytes(1));
    assertThat(served.events).isEmpty();

    client.channel.writeInbound(frame);
    client.ping();
    assertThat(served.events).containsExactly("10000 bytes", "half-close");
    assertThat(served.lastMessage).isEqualTo(bytes(10_000));
    assertThat(client.read()).containsExactly("PING ACK");
  }

  @Test
  void dataBeyondTheWindowResetsTheStream() {
    client.call(1);
    client.data(1, new byte[WINDOW_BYTES + 1], false);
    assertThat(client.read()).containsExactly("1 RESET FLOW_CONTROL_ERROR");
  }

  @Test
  void unreadDataIsChargedUntilTheBudgetIsFull() {
    for (int stream = 1; stream < 40; stream += 2) {
      client.call(stream);
    }
    for (int stream = 1; stream < 40; stream += 2) {
      client.data(stream, new byte[WINDOW_BYTES], false);
    }
    assertThat(client.memory.usedBytes()).isBetween(800_000L, (long) TestConnection.BUDGET_BYTES);
    assertThat(client.read()).contains("39 RESET ENHANCE_YOUR_CALM").doesNotContain("1 RESET ENHANCE_YOUR_CALM");
    assertThat(client.window)
        .as("unread streams block no other")
        .isEqualTo(CONNECTION_WINDOW_BYTES - 20 * WINDOW_BYTES);
  }

  @Test
  void aLittleUnreadDataIsKeptEvenIfTheBudgetIsFull() {
    RecordedCall served = client.call(1);
    client.memory.force(TestConnection.BUDGET_BYTES);
    client.data(1, message("renew"), false);
    served.request(1);
    assertThat(client.read()).isEmpty();
    assertThat(served.events).containsExactly("renew");
    client.memory.give(TestConnection.BUDGET_BYTES);
  }

  @Test
  void aWholeWindowOfUnreadDataIsKeptEvenIfTheBudgetIsFull() {
    RecordedCall served = client.call(1);
    byte[] request = message(0, bytes(251));
    client.memory.force(TestConnection.BUDGET_BYTES);
    for (int sent = 0; sent < WINDOW_BYTES; sent += request.length) {
      client.data(1, request, false);
    }
    served.request(256);
    List<String> frames = client.read();
    client.memory.give(TestConnection.BUDGET_BYTES);
    assertThat(frames).containsExactly("1 WINDOW " + WINDOW_BYTES);
    assertThat(served.events).hasSize(256).containsOnly("251 bytes");
  }
}
