package dev.kvorum.server.net;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.server.net.ConnectionMemory.Holding;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The client connections of one event loop. Owned by that loop.
///
/// Under pressure, it moves the bytes that wait for slow clients to the [SpillFile]. If memory is still short, it
/// closes the connections that hold most and move least. Clients treat that as "unavailable": they reconnect, and
/// resume their watches.
///
/// There are two kinds of shortage:
///
/// - The buffers of the connections exceed the loop's share of [Part#CONNECTION_BUFFERS]. Connections are closed at
///   once. Each loop has its own share, because it can free only its own connections without delay.
/// - The memory budget refuses requests, or watchers and reads wait for it. Then only connections are closed
///   that have made no progress for [#STALL_NANOS]. A connection is not closed for the sake of its own reads.
final class LoopConnections {
  private static final Logger LOG = LoggerFactory.getLogger(LoopConnections.class);

  /// Longer than a retransmission by TCP or a usual pause of a client's garbage collector.
  static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(2);

  static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /// The interval under pressure. Bytes that wait through a whole interval are spilled.
  static final long SPILL_NANOS = CHECK_NANOS / 5;

  /// How long a refusal counts as a shortage, so that the refused client finds room when it tries again.
  private static final long REFUSAL_NANOS = 2 * STALL_NANOS;

  /// Closing a connection that holds less is not worth it.
  private static final long STALLED_BYTES_MIN = 8 * 1024;

  private final EventExecutor loop;
  private final MemoryBudget memory;
  private final int loops;
  private final Set<ConnectionMemory> open = new LinkedHashSet<>();
  private long bufferedBytes;
  private long bufferedBytesMax;
  private long shortages;
  private long shortUntilNanos;
  private @Nullable Future<?> nextCheck;
  private boolean isClosing;

  /// @param loops the number of event loops that share the memory
  LoopConnections(EventExecutor loop, MemoryBudget memory, int loops) {
    this.loop = loop;
    this.memory = memory;
    this.loops = loops;
    this.shortages = memory.shortages();
    this.shortUntilNanos = now();
  }

  void add(ConnectionMemory connection) {
    open.add(connection);
    scheduleCheck();
  }

  void remove(ConnectionMemory connection) {
    open.remove(connection);
    connection.measure();
    if (open.isEmpty() && nextCheck != null) {
      nextCheck.cancel(false);
      nextCheck = null;
    }
  }

  void addBuffered(long bytes) {
    bufferedBytes += bytes;
  }

  boolean isShortOfBuffers() {
    return bufferedBytes > bufferedBytesMax / 2;
  }

  /// @param freesInput see [ConnectionMemory#cut]
  void enforceLimit(boolean freesInput) {
    if (bufferedBytes > bufferedBytesMax && !isClosing) {
      List<Holding> all = observe();
      all.removeIf(holding -> holding.bufferedBytes() == 0);
      // An eighth more than necessary, so that the next read need not look at all connections again.
      close(all, Holding::bufferedBytes, bufferedBytes - bufferedBytesMax / 8 * 7, freesInput);
    }
  }

  private void scheduleCheck() {
    if (nextCheck == null && !open.isEmpty()) {
      bufferedBytesMax = memory.share(Part.CONNECTION_BUFFERS) / loops;
      long nanos = memory.isUnderPressure() ? SPILL_NANOS : CHECK_NANOS;
      nextCheck = loop.schedule(this::check, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void check() {
    nextCheck = null;
    if (shortages != memory.shortages()) {
      shortages = memory.shortages();
      shortUntilNanos = now() + REFUSAL_NANOS;
    }
    if (memory.isUnderPressure() || memory.hasWaiters()) {
      List.copyOf(open).forEach(ConnectionMemory::spill);
    }
    boolean isRefusing = now() - shortUntilNanos < 0;
    if (isRefusing || memory.hasWaiters()) {
      List.copyOf(open).forEach(ConnectionMemory::tryWrite);
      List<Holding> stalled = observe();
      stalled.removeIf(holding -> holding.stalledNanos() < STALL_NANOS || holding.waitingBytes() < STALLED_BYTES_MIN);
      stalled.removeIf(holding -> !isRefusing && !delaysOthers(holding.connection()));
      close(stalled, Holding::waitingBytes, memory.limitBytes() / 4 / loops, false);
    } else if (isShortOfBuffers()) {
      observe();
    }
    scheduleCheck();
  }

  /// The connections to a Unix socket have the same address, so their reads cannot be told apart.
  private boolean delaysOthers(ConnectionMemory connection) {
    return !connection.hasOwnAddress() || memory.hasWaitersBesides(connection.address());
  }

  private List<Holding> observe() {
    long now = now();
    List<Holding> all = new ArrayList<>(open.size());
    open.forEach(connection -> all.add(connection.observe(now)));
    return all;
  }

  /// Closes connections until they have held `wantedBytes`, in the order of their bytes times their stall.
  private void close(List<Holding> candidates, ToLongFunction<Holding> bytes, long wantedBytes, boolean freesInput) {
    candidates.sort(
        Comparator.comparingDouble(each -> -(double) bytes.applyAsLong(each) * (each.stalledNanos() + CHECK_NANOS)));
    int closed = 0;
    long freedBytes = 0;
    isClosing = true;
    try {
      for (; closed < candidates.size() && freedBytes < wantedBytes; closed++) {
        freedBytes += bytes.applyAsLong(candidates.get(closed));
        candidates.get(closed).connection().cut(freesInput);
      }
    } finally {
      isClosing = false;
    }
    if (closed > 0) {
      memory.countClosedConnections(closed);
      Holding first = candidates.getFirst();
      LOG.atWarn()
          .addKeyValue("connections", closed)
          .addKeyValue("bytes", freedBytes)
          .addKeyValue("first-remote-addr", first.connection().address())
          .addKeyValue("first-stalled", Duration.ofNanos(first.stalledNanos()))
          .log("memory is short; closed the client connections that hold most and move least");
    }
  }

  private long now() {
    return loop.ticker().nanoTime();
  }
}
