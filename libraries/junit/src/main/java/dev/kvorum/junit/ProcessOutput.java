package dev.kvorum.junit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/// Reads the output of a process on its own thread, and keeps the last lines for error messages.
final class ProcessOutput {
  private static final int KEPT_LINES = 60;
  /// A descendant of the process can keep the pipe open.
  private static final long END_WAIT_MILLIS = 5_000;

  private final Deque<String> lastLines = new ArrayDeque<>();
  private final Thread reader;

  ProcessOutput(String threadName, InputStream stream, Consumer<String> onLine) {
    reader = new Thread(() -> read(stream, onLine), threadName);
    reader.setDaemon(true);
    reader.start();
  }

  private void read(InputStream stream, Consumer<String> onLine) {
    try (BufferedReader lines = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        keep(line);
        onLine.accept(line);
      }
    } catch (IOException e) {
      keep("(" + e.getMessage() + ")");
    }
  }

  private synchronized void keep(String line) {
    if (lastLines.size() == KEPT_LINES) {
      lastLines.removeFirst();
    }
    lastLines.addLast(line);
  }

  synchronized String lastLines() {
    return String.join("\n", lastLines);
  }

  /// Waits until all output of a process that has ended is read.
  void awaitEnd() {
    try {
      reader.join(END_WAIT_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
