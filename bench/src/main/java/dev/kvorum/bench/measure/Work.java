package dev.kvorum.bench.measure;

import java.io.IOException;

/// A step of a benchmark.
@FunctionalInterface
public interface Work {
  void run() throws IOException, InterruptedException;
}
