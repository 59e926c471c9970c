package dev.kvorum.client.rpc;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// A way for bytes to a server and back, be it TCP, TLS on it, or a unix socket.
///
/// @param encrypted whether nobody on the way can read them
/// @param below what is closed to end it, at once: TLS would wait until it has said goodbye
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
