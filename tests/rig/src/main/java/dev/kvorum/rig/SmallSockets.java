package dev.kvorum.rig;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteOrder;

/// Sockets with a small receive buffer and Ethernet's segment size, on Linux.
///
/// The kernel sizes a send buffer by the segment size, which is 64 KiB on loopback. It would take megabytes from the
/// server for each client that does not read, and the server would not notice the client.
final class SmallSockets {
  private static final int RECEIVE_BUFFER_BYTES = 16 << 10;
  private static final int SEGMENT_BYTES = 1_400;
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_MAXSEG = 2;
  private static final int SOCKADDR_BYTES = 128;
  private static final int DESCRIPTORS_MAX = 1 << 16;
  private static final int NEARBY = 64;
  private static final MethodHandle GETSOCKNAME = function("getsockname", JAVA_INT, ADDRESS, ADDRESS);
  private static final MethodHandle SETSOCKOPT =
      function("setsockopt", JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);

  /// The next socket usually gets a descriptor just above this one.
  private static volatile int lastDescriptor;

  private SmallSockets() {}

  private static MethodHandle function(String name, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, arguments));
  }

  /// Prepares a socket that is not yet connected.
  static void prepare(Socket socket) throws IOException {
    socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
    socket.bind(new InetSocketAddress(0));
    int port = socket.getLocalPort();
    if (!limitSegments(port, lastDescriptor, lastDescriptor + NEARBY) && !limitSegments(port, 0, DESCRIPTORS_MAX)) {
      throw new IOException("TCP_MAXSEG cannot be set on " + socket);
    }
  }

  /// Java has no option for `TCP_MAXSEG` and hides the descriptor. The descriptor is found by its local port.
  private static boolean limitSegments(int port, int from, int to) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(SOCKADDR_BYTES, Long.BYTES);
      MemorySegment length = arena.allocate(JAVA_INT);
      MemorySegment value = arena.allocateFrom(JAVA_INT, SEGMENT_BYTES);
      for (int descriptor = from; descriptor < to; descriptor++) {
        length.set(JAVA_INT, 0, SOCKADDR_BYTES);
        if ((int) GETSOCKNAME.invokeExact(descriptor, address, length) == 0
            && address.get(JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN), 2) == (short) port
            && (int) SETSOCKOPT.invokeExact(descriptor, IPPROTO_TCP, TCP_MAXSEG, value, Integer.BYTES) == 0) {
          lastDescriptor = descriptor;
          return true;
        }
      }
      return false;
    } catch (Throwable e) {
      throw new IllegalStateException("a system call has failed", e);
    }
  }
}
