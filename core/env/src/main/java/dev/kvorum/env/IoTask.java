package dev.kvorum.env;

import java.io.IOException;

/// A [Runnable] that may fail on a file or a socket.
@FunctionalInterface
public interface IoTask {
  void run() throws IOException;
}
