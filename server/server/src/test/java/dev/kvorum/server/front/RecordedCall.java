package dev.kvorum.server.front;

import dev.kvorum.node.call.CallListener;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A call whose events are recorded as text. The message `throw` makes its listener fail.
final class RecordedCall implements CallListener {
  private static final int SHOWN_BYTES_MAX = 20;

  final GrpcCall call;
  final List<String> events = new ArrayList<>();
  byte[] lastMessage = {};

  private RecordedCall(GrpcCall call) {
    this.call = call;
  }

  static RecordedCall addTo(List<RecordedCall> calls, GrpcCall call) {
    calls.add(new RecordedCall(call));
    return calls.getLast();
  }

  RecordedCall request(int count) {
    call.request(count);
    return this;
  }

  @Override
  public void onMessage(byte[] message) {
    lastMessage = message;
    String text = new String(message, StandardCharsets.UTF_8);
    if (text.equals("throw")) {
      throw new IllegalStateException("a failure that the test asked for");
    }
    events.add(message.length > SHOWN_BYTES_MAX ? message.length + " bytes" : text);
  }

  @Override
  public void onHalfClose() {
    events.add("half-close");
  }

  @Override
  public void onReady() {
    events.add("ready");
  }

  @Override
  public void onClosed() {
    events.add("closed");
  }
}
