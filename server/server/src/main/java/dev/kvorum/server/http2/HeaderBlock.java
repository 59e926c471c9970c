package dev.kvorum.server.http2;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/// Response headers or trailers, encoded with HPACK (RFC 7541). A block never uses the dynamic table, so one block can
/// be sent any number of times, on any connection.
public final class HeaderBlock {
  final byte[] bytes;

  private HeaderBlock(byte[] bytes) {
    this.bytes = bytes;
  }

  public static Builder response(int status) {
    return new Builder().status(status);
  }

  public static Builder trailers() {
    return new Builder();
  }

  /// Encodes fields in the order in which they are added.
  public static final class Builder {
    private static final int INDEXED_STATUS_200 = 0x88;
    private static final int LITERAL_STATUS = 0x08;
    private static final int LITERAL_WITH_NEW_NAME = 0x00;
    private static final int SEVEN_BITS = 0x7f;
    private static final int MORE_FOLLOWS = 0x80;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private Builder() {}

    private Builder status(int status) {
      if (status == 200) {
        out.write(INDEXED_STATUS_200);
      } else {
        out.write(LITERAL_STATUS);
        writeString(Integer.toString(status));
      }
      return this;
    }

    /// @param name in lower case
    public Builder add(String name, String value) {
      out.write(LITERAL_WITH_NEW_NAME);
      writeString(name);
      writeString(value);
      return this;
    }

    public HeaderBlock build() {
      return new HeaderBlock(out.toByteArray());
    }

    private void writeString(String text) {
      byte[] encoded = text.getBytes(StandardCharsets.ISO_8859_1);
      out.write(Math.min(encoded.length, SEVEN_BITS));
      if (encoded.length >= SEVEN_BITS) {
        int rest = encoded.length - SEVEN_BITS;
        for (; rest > SEVEN_BITS; rest >>>= 7) {
          out.write(rest & SEVEN_BITS | MORE_FOLLOWS);
        }
        out.write(rest);
      }
      out.writeBytes(encoded);
    }
  }
}
