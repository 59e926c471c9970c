package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.Progress;
import dev.kvorum.cli.Terminal;
import dev.kvorum.cli.ToolException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Writes keys as many clients do at once, and keeps how long each write took.
///
/// Clients share connections, 50 to one: what is tried out is the server, not how many sockets this machine has.
final class WriteLoad {
  private static final int CLIENTS_PER_CONNECTION = 50;
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Terminal terminal;
  private final Session session;
  private final byte[] prefix;
  private final int keyBytes;
  private final int valueBytes;

  // guarded by this

  private final Map<String, Integer> failures = new TreeMap<>();
  private final List<Long> nanos = new ArrayList<>();

  private double seconds;

  /// @param keyBytes of a key, behind the prefix
  WriteLoad(Terminal terminal, Session session, byte[] prefix, int keyBytes, int valueBytes) {
    this.terminal = terminal;
    this.session = session;
    this.prefix = prefix;
    this.keyBytes = keyBytes;
    this.valueBytes = valueBytes;
  }

  /// Returns once all is written, or its thread is interrupted and what was on its way is answered: a write that came
  /// later would leave its key behind. A second interrupt waits for nothing.
  ///
  /// @param writes how many in all
  /// @param paceNanos from one to the next; 0 for as fast as it goes
  /// @return false when it was interrupted
  boolean run(int clients, long writes, long paceNanos) {
    List<Session> connections = new ArrayList<>();
    for (int i = 0; i < clients; i += CLIENTS_PER_CONNECTION) {
      connections.add(session.another());
    }
    AtomicLong next = new AtomicLong();
    long startNanos = System.nanoTime();
    try (Progress _ = Progress.show(terminal, () -> "written " + written() + " of " + writes);
        ExecutorService all = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < clients; i++) {
        Session connection = connections.get(i / CLIENTS_PER_CONNECTION);
        all.execute(
            () -> {
              for (long number = next.getAndIncrement(); number < writes; number = next.getAndIncrement()) {
                if (!awaitTime(startNanos + number * paceNanos) || !write(connection)) {
                  return;
                }
              }
            });
      }
      all.shutdown();
      try {
        return all.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        next.set(writes);
        return false;
      }
    } finally {
      seconds = (System.nanoTime() - startNanos) / 1e9;
      connections.forEach(Session::close);
    }
  }

  /// @return false when interrupted
  private static boolean awaitTime(long dueNanos) {
    for (long left = dueNanos - System.nanoTime(); left > 0; left = dueNanos - System.nanoTime()) {
      LockSupport.parkNanos(left);
      if (Thread.currentThread().isInterrupted()) {
        return false;
      }
    }
    return true;
  }

  /// @return false when interrupted or after a timeout: without a server, each further write would wait as long
  private boolean write(Session connection) {
    byte[] key = new byte[prefix.length + keyBytes];
    System.arraycopy(prefix, 0, key, 0, prefix.length);
    long random = ThreadLocalRandom.current().nextLong();
    for (int i = 0; i < Long.BYTES; i++) {
      key[prefix.length + i] = (byte) (random >>> 8 * i);
    }
    ProtoWriter request = new ProtoWriter(key.length + valueBytes + 16);
    request.bytes(Pb.PutRequest.KEY, key);
    request.bytes(Pb.PutRequest.VALUE, new byte[valueBytes]);
    long startNanos = System.nanoTime();
    try {
      connection.askWithin(PATIENCE, "KV/Put", request);
      long took = System.nanoTime() - startNanos;
      synchronized (this) {
        nanos.add(took);
      }
    } catch (ToolException e) {
      synchronized (this) {
        failures.merge(e.text(), 1, Integer::sum);
      }
      return !e.text().equals(TimeoutFailure.TEXT);
    } catch (InterruptedException e) {
      return false;
    }
    return true;
  }

  /// Tells which failures there were. @return whether there were any
  synchronized boolean tellFailures(Output out) {
    if (failures.isEmpty()) {
      return false;
    }
    out.line("FAIL: too many errors");
    failures.forEach((text, count) -> out.line("FAIL: ERROR(" + text + ") -> " + count));
    return true;
  }

  private synchronized int written() {
    return nanos.size();
  }

  synchronized double perSecond() {
    return nanos.size() / seconds;
  }

  synchronized double slowestSeconds() {
    return nanos.stream().mapToLong(Long::longValue).max().orElse(0) / 1e9;
  }

  synchronized double deviationSeconds() {
    double mean = nanos.stream().mapToLong(Long::longValue).average().orElse(0);
    return Math.sqrt(nanos.stream().mapToDouble(each -> (each - mean) * (each - mean)).average().orElse(0)) / 1e9;
  }
}
