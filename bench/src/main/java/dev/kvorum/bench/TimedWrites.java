package dev.kvorum.bench;

import java.io.IOException;

/// Writes that leave in an open loop on their own thread, and are timed from the moment at which they were due.
interface TimedWrites {
  long ANSWERS_MILLIS_MAX = 30_000;

  /// Writes due from now on are counted anew.
  Tally count();

  /// Why there are no more writes; empty while there are.
  String failure();

  /// What the server does beside the writes.
  @FunctionalInterface
  interface Work {
    void run() throws IOException, InterruptedException;
  }

  /// Runs `work`, and adds the writes that were due meanwhile to `figures` under `name`.
  ///
  /// @param idle the p99 without work; 0 where that is not known
  /// @return the p99 of these writes, in milliseconds
  default double during(Figures figures, Server server, String name, double idle, Work work)
      throws IOException, InterruptedException {
    double cpu = server.leaderCpuSeconds();
    Tally due = count();
    long begun = System.nanoTime();
    work.run();
    double seconds = (System.nanoTime() - begun) / 1e9;
    cpu = server.leaderCpuSeconds() - cpu;
    count();
    for (long waited = 0; due.unanswered() > 0 && waited < ANSWERS_MILLIS_MAX; waited += 10) {
      Thread.sleep(10);
    }
    if (!failure().isEmpty()) {
      throw new IOException("the writes ended: " + failure());
    }
    double p99 = due.millisAt(99);
    figures.add(name, new Figures.During(seconds, cpu, due, idle == 0 ? 1 : p99 / idle));
    return p99;
  }
}
