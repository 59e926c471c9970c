package dev.kvorum.client.rpc;

import java.io.ByteArrayOutputStream;

/// Frames of HTTP/2 as they are written (RFC 9113 §4.1), and the numbers of those that matter here (§6, §7).
final class Frame {
  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RST_STREAM = 3;
  static final int SETTINGS = 4;
  static final int PUSH_PROMISE = 5;
  static final int PING = 6;
  static final int GOAWAY = 7;
  static final int WINDOW_UPDATE = 8;
  static final int CONTINUATION = 9;

  static final int END_STREAM = 0x1;
  /// Of SETTINGS and PING.
  static final int ACK = 0x1;
  static final int END_HEADERS = 0x4;
  static final int PADDED = 0x8;
  static final int PRIORITY = 0x20;

  static final int NO_ERROR = 0;
  static final int PROTOCOL_ERROR = 1;
  static final int INTERNAL_ERROR = 2;
  static final int FLOW_CONTROL_ERROR = 3;
  static final int FRAME_SIZE_ERROR = 6;
  static final int REFUSED_STREAM = 7;
  static final int CANCEL = 8;
  static final int COMPRESSION_ERROR = 9;
  static final int ENHANCE_YOUR_CALM = 11;

  static final int HEADER_TABLE_SIZE = 1;
  static final int ENABLE_PUSH = 2;
  static final int MAX_CONCURRENT_STREAMS = 3;
  static final int INITIAL_WINDOW_SIZE = 4;
  static final int MAX_FRAME_SIZE = 5;
  static final int MAX_HEADER_LIST_SIZE = 6;
  static final int SETTING_BYTES = 6;

  static final int INITIAL_WINDOW_BYTES = 65_535;

  /// What a frame may carry unless its receiver has said otherwise; we never do.
  static final int PAYLOAD_BYTES_MAX = 16_384;

  private Frame() {}

  /// Begins a frame, whose payload the caller writes next.
  static void head(ByteArrayOutputStream out, int type, int flags, int stream, int payloadBytes) {
    number(out, payloadBytes << 8 | type);
    out.write(flags);
    number(out, stream);
  }

  /// A frame that carries one number: WINDOW_UPDATE and RST_STREAM.
  static void withNumber(ByteArrayOutputStream out, int type, int stream, int value) {
    head(out, type, 0, stream, Integer.BYTES);
    number(out, value);
  }

  static void number(ByteArrayOutputStream out, int value) {
    out.write(value >>> 24);
    out.write(value >>> 16);
    out.write(value >>> 8);
    out.write(value);
  }
}
