package dev.kvorum.server.tls;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/// Reads the server name from the first bytes of a TLS connection, for the log (RFC 8446, section 4.1.2). The JDK does
/// not read the name; see [ProcessTls].
final class ClientHello {
  /// The headers of the record and of the message, the version and the random bytes.
  private static final int FIXED_BYTES = 5 + 4 + 2 + 32;

  private static final int SERVER_NAME = 0;
  private static final int NAME_BYTES_MAX = 255;

  private ClientHello() {}

  /// @param first is not consumed
  /// @return empty if the client sends no name, or the name is not within `first`
  static String serverName(ByteBuf first) {
    try {
      ByteBuf hello = first.slice().skipBytes(FIXED_BYTES);
      hello.skipBytes(hello.readUnsignedByte()); // session ID
      hello.skipBytes(hello.readUnsignedShort()); // cipher suites
      hello.skipBytes(hello.readUnsignedByte()); // compression methods
      hello.skipBytes(2); // length of the extensions
      while (hello.readUnsignedShort() != SERVER_NAME) {
        if (!hello.skipBytes(hello.readUnsignedShort()).isReadable()) {
          return "";
        }
      }
      hello.skipBytes(2 + 2 + 1); // length of the extension, length of the list, type of the name
      return hello.readSlice(Math.min(hello.readUnsignedShort(), NAME_BYTES_MAX)).toString(StandardCharsets.US_ASCII);
    } catch (IndexOutOfBoundsException e) {
      return "";
    }
  }
}
