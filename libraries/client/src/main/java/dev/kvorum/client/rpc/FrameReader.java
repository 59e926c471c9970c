package dev.kvorum.client.rpc;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// Reads the frames of a server one by one. Header blocks come whole, in however many frames they were sent.
///
/// Belongs to the thread that reads the connection; what it tells is of the frame read last.
final class FrameReader {
  /// Far more than a server has to say. A longer block ends the connection, as the next frame may be long in coming.
  private static final int HEADER_BYTES_MAX = 256 << 10;

  private final DataInputStream in;
  private final byte[] buffer = new byte[Frame.PAYLOAD_BYTES_MAX];
  private int type;
  private int flags;
  private int stream;
  private int length;
  private ByteBuffer payload = ByteBuffer.wrap(buffer, 0, 0);

  FrameReader(InputStream in) {
    this.in = new DataInputStream(new BufferedInputStream(in, 2 * Frame.PAYLOAD_BYTES_MAX));
  }

  /// Waits for a frame.
  void next() throws IOException {
    read();
    validate();
    if (type == Frame.DATA || type == Frame.HEADERS) {
      trim();
    }
    if (type == Frame.HEADERS && !has(Frame.END_HEADERS)) {
      gather();
    }
  }

  int type() {
    return type;
  }

  boolean has(int flag) {
    return (flags & flag) != 0;
  }

  int stream() {
    return stream;
  }

  /// Valid until the next frame is read.
  ByteBuffer payload() {
    return payload;
  }

  /// What counts against the windows: the payload with its padding.
  int length() {
    return length;
  }

  private void read() throws IOException {
    int lengthAndType = in.readInt();
    length = lengthAndType >>> 8;
    type = lengthAndType & 0xff;
    flags = in.readUnsignedByte();
    stream = in.readInt() & Integer.MAX_VALUE;
    if (length > buffer.length) {
      // the first four bytes of "HTTP/1.1 400 …", from a server without HTTP/2
      throw new ConnectionError(
          Frame.FRAME_SIZE_ERROR,
          lengthAndType == 0x48545450
              ? "http2: frame too large, note that the frame header looked like an HTTP/1.1 header"
              : "http2: frame too large");
    }
    in.readFully(buffer, 0, length);
    payload = ByteBuffer.wrap(buffer, 0, length);
  }

  /// Checks the length and the stream that the type requires (RFC 9113 §6).
  private void validate() throws ConnectionError {
    boolean hasValidLength =
        switch (type) {
          case Frame.DATA, Frame.HEADERS -> length > 0 || !has(Frame.PADDED);
          case Frame.RST_STREAM, Frame.WINDOW_UPDATE -> length == Integer.BYTES;
          case Frame.SETTINGS -> has(Frame.ACK) ? length == 0 : length % Frame.SETTING_BYTES == 0;
          case Frame.PING -> length == Long.BYTES;
          case Frame.GOAWAY -> length >= 2 * Integer.BYTES;
          default -> true;
        };
    if (!hasValidLength) {
      throw new ConnectionError(Frame.FRAME_SIZE_ERROR, "a frame of type " + type + " has " + length + " bytes");
    }
    if (stream != 0 && (type == Frame.SETTINGS || type == Frame.PING || type == Frame.GOAWAY)) {
      throw new ConnectionError(Frame.PROTOCOL_ERROR, "a frame of type " + type + " on stream " + stream);
    }
  }

  /// Takes off padding and priority.
  private void trim() throws ConnectionError {
    int padding = has(Frame.PADDED) ? payload.get() & 0xff : 0;
    int priority = type == Frame.HEADERS && has(Frame.PRIORITY) ? 5 : 0;
    if (padding + priority > payload.remaining()) {
      throw new ConnectionError(Frame.PROTOCOL_ERROR, "the padding of a frame is longer than the frame");
    }
    payload.position(payload.position() + priority).limit(payload.limit() - padding);
  }

  private void gather() throws IOException {
    int of = stream;
    int first = flags;
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    block.write(buffer, payload.position(), payload.remaining());
    do {
      read();
      if (type != Frame.CONTINUATION || stream != of || block.size() + length > HEADER_BYTES_MAX) {
        throw new ConnectionError(Frame.PROTOCOL_ERROR, "a header block does not end");
      }
      block.write(buffer, 0, length);
    } while (!has(Frame.END_HEADERS));
    type = Frame.HEADERS;
    flags = first;
    payload = ByteBuffer.wrap(block.toByteArray());
  }
}
