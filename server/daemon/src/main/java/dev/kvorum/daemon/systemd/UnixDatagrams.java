package dev.kvorum.daemon.systemd;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import dev.kvorum.env.InvariantViolation;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;

/// Sends datagrams to one socket of the Unix family, on Linux. The JDK has no such sockets, so the calls are native.
final class UnixDatagrams implements Closeable {
  private static final short AF_UNIX = 1;
  private static final int SOCK_DGRAM_CLOEXEC = 2 | 0x80000;
  private static final int PATH_BYTES_MAX = 107;

  /// One shape for all three functions, because linking another costs a starting member some 20 ms. A function reads
  /// only the registers that it knows.
  private static final MethodHandle CALL =
      Linker.nativeLinker()
          .downcallHandle(FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));

  private static final MemorySegment SENDTO = function("sendto");

  private final String path;
  private final MemorySegment address;
  private final int descriptor;

  /// @param path begins with `@` in the abstract namespace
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
    address = Arena.ofAuto().allocate(Short.BYTES + name.length + (isAbstract ? 0L : 1L), Short.BYTES);
    address.set(JAVA_SHORT, 0, AF_UNIX);
    MemorySegment.copy(name, 0, address, JAVA_BYTE, Short.BYTES, name.length);
    descriptor = call(function("socket"), AF_UNIX, MemorySegment.ofAddress(SOCK_DGRAM_CLOEXEC));
    if (descriptor < 0) {
      throw new IOException("cannot create a socket of the address family AF_UNIX");
    }
  }

  /// Waits while the receiver's queue is full.
  void send(byte[] datagram) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocateFrom(JAVA_BYTE, datagram);
      if (call(SENDTO, descriptor, bytes, datagram.length, address) != datagram.length) {
        throw new IOException("cannot send to " + path);
      }
    }
  }

  @Override
  public void close() {
    call(function("close"), descriptor, MemorySegment.NULL);
  }

  private static MemorySegment function(String name) {
    return Linker.nativeLinker().defaultLookup().findOrThrow(name);
  }

  private static int call(MemorySegment function, int first, MemorySegment second) {
    return call(function, first, second, 0, MemorySegment.NULL);
  }

  private static int call(MemorySegment function, int first, MemorySegment second, long third, MemorySegment to) {
    try {
      return (int) CALL.invokeExact(function, first, second, third, 0, to, (int) to.byteSize());
    } catch (Throwable t) {
      throw new InvariantViolation("native call", t);
    }
  }
}
