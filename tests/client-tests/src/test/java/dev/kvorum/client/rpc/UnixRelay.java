package dev.kvorum.client.rpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/// A unix socket behind which a server is that listens on a port.
final class UnixRelay implements AutoCloseable {
  private final ServerSocketChannel entrance;
  private final InetSocketAddress server;

  UnixRelay(Path path, InetSocketAddress server) throws IOException {
    this.server = server;
    this.entrance = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(path));
    Thread.startVirtualThread(this::accept);
  }

  private void accept() {
    try {
      while (true) {
        SocketChannel client = entrance.accept();
        SocketChannel behind = SocketChannel.open(server);
        Thread.startVirtualThread(() -> relay(client, behind));
        Thread.startVirtualThread(() -> relay(behind, client));
      }
    } catch (IOException e) {
      return; // the end of the test
    }
  }

  private static void relay(SocketChannel from, SocketChannel to) {
    try (from;
        to) {
      ByteBuffer bytes = ByteBuffer.allocate(1 << 14);
      while (from.read(bytes) >= 0) {
        bytes.flip();
        while (bytes.hasRemaining()) {
          to.write(bytes);
        }
        bytes.clear();
      }
    } catch (IOException e) {
      return; // one of them has gone
    }
  }

  @Override
  public void close() throws IOException {
    entrance.close();
  }
}
