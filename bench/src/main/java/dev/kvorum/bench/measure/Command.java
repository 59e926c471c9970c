package dev.kvorum.bench.measure;

import java.io.IOException;

/// One command of `bench/run`, with its checked options.
public interface Command {
  /// @return whether everything was measured and has met its target
  boolean run() throws IOException, InterruptedException;
}
