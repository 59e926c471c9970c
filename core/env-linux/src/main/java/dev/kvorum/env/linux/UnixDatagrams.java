package dev.kvorum.env.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.kvorum.env.Linux;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/// Sends datagrams to one socket of the Unix family. The JDK has no such sockets.
final class UnixDatagrams implements Linux.Datagrams {
  private static final short AF_UNIX = 1;
  private static final int SOCK_DGRAM_CLOEXEC = 2 | 0x80000;
  private static final int PATH_BYTES_MAX = 107;

  private final String path;
  /// `struct sockaddr_un`.
  private final byte[] address;
  private final int descriptor;

  UnixDatagrams(String path) throws IOException {
    this.path = path;
    byte[] name = path.getBytes(StandardCharsets.UTF_8);
    if (name.length > PATH_BYTES_MAX) {
      throw new IOException("socket path is too long: " + path);
    }
    boolean isAbstract = name[0] == '@';
    if (isAbstract) {
      name[0] = 0;
    }
    int bytes = Short.BYTES + name.length + (isAbstract ? 0 : 1);
    address = ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder()).putShort(AF_UNIX).put(name).array();
    descriptor = Posix.call("socket", AF_UNIX, SOCK_DGRAM_CLOEXEC);
    if (descriptor < 0) {
      throw new IOException("cannot create a socket of the address family AF_UNIX");
    }
  }

  @Override
  public void send(byte[] datagram) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      long bytes = arena.allocateFrom(JAVA_BYTE, datagram).address();
      long to = arena.allocateFrom(JAVA_BYTE, address).address();
      if (Posix.call("sendto", descriptor, bytes, datagram.length, 0, to, address.length) != datagram.length) {
        throw new IOException("cannot send to " + path);
      }
    }
  }

  @Override
  public void close() {
    Posix.close(descriptor);
  }
}
