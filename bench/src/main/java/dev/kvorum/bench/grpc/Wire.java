package dev.kvorum.bench.grpc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/// The bytes of a connection, as they are or over TLS. Nothing blocks once [#begin] is over.
interface Wire {
  /// The whole of what has to be said before the first byte.
  void begin() throws IOException;

  /// Reads what is there, into a buffer with room for two TLS records more than the socket gives at a time.
  ///
  /// @return bytes read; -1 at the end
  int read(ByteBuffer to) throws IOException;

  /// Takes as much as the socket lets out. @return bytes taken
  int write(ByteBuffer from) throws IOException;

  /// Whether all that was taken has gone out.
  boolean isFlushed();

  /// A connection in cleartext.
  record Plain(SocketChannel channel) implements Wire {
    @Override
    public void begin() {}

    @Override
    public int read(ByteBuffer to) throws IOException {
      return channel.read(to);
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
      return channel.write(from);
    }

    @Override
    public boolean isFlushed() {
      return true;
    }
  }
}
