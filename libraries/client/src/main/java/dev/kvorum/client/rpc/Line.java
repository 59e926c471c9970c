package dev.kvorum.client.rpc;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// A byte stream to a server: TCP, TLS or a unix socket.
///
/// @param encrypted whether it uses TLS
/// @param below the underlying socket, which is closed directly because a TLS shutdown can block
record Line(InputStream in, OutputStream out, boolean encrypted, Closeable below) implements AutoCloseable {
  @Override
  public void close() {
    try {
      below.close();
    } catch (IOException e) {
      return; // it is gone in any case
    }
  }
}
