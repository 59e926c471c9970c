package dev.kvorum.rig;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;

/// Keeps the queue in front of a host equally long, so that every packet to it is late and none is lost: delay for
/// kernels without netem. A socket's sender waits while its buffer's worth of packets is queued.
final class Ballast implements AutoCloseable {
  /// The discard service's, where the host drops what comes.
  static final int PORT = 9;
  /// At this rate the buffer is worth about a tenth of a second.
  static final String QUEUE = "tbf rate 4mbit burst 2kb limit 4mb";

  private static final int BUFFER_BYTES = 48 << 10;
  private static final int PACKET_BYTES = 1_400;

  private final DatagramSocket socket;

  Ballast(Host host) {
    try {
      socket = new DatagramSocket();
      socket.setSendBufferSize(BUFFER_BYTES);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var packet = new DatagramPacket(new byte[PACKET_BYTES], PACKET_BYTES, new InetSocketAddress(host.address(), PORT));
    Thread.ofPlatform().daemon().start(() -> sendUntilClosed(packet));
  }

  private void sendUntilClosed(DatagramPacket packet) {
    try {
      while (!socket.isClosed()) {
        socket.send(packet);
      }
    } catch (IOException e) {
      if (!socket.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
