package dev.kvorum.server.tls;

import dev.kvorum.env.ThreadPool;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan;
import dev.kvorum.server.net.Connections;
import io.netty.channel.Channel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the TLS handshakes of some servers on separate threads, so that a flood slows only handshakes.
///
/// The newest handshake runs first, because in a flood the older ones are late already or part of the flood. Silent
/// clients block no thread. When there are too many, the oldest is disconnected.
public final class Handshakes {
  private static final Logger LOG = LoggerFactory.getLogger(Handshakes.class);
  private static final int OPEN_USUALLY = 16;

  private static final Comparator<Runnable> NEWEST_FIRST =
      Comparator.comparingLong((Runnable step) -> ((Step) step).handshake).reversed();

  private final int openMax;
  private final LongConsumer countBytes;
  private final ThreadPoolExecutor threads;
  private final ConcurrentNavigableMap<Long, Channel> open = new ConcurrentSkipListMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicInteger openCount = new AtomicInteger();

  /// @param handshake its number: the higher, the newer
  private record Step(long handshake, Runnable task) implements Runnable {
    @Override
    public void run() {
      task.run();
    }
  }

  /// @param openMax handshakes that may be under way; each takes some ten kilobytes
  public Handshakes(int threads, int openMax) {
    this(threads, openMax, new DefaultThreadFactory("handshakes", true));
  }

  /// Handshakes that count in the plan of `memory`.
  public Handshakes(int threads, MemoryBudget memory) {
    this(threads, memory.plan().handshakesMax(), new DefaultThreadFactory("handshakes", true), memory::countConnection);
  }

  public Handshakes(int threads, int openMax, ThreadFactory factory) {
    this(threads, openMax, factory, bytes -> {});
  }

  private Handshakes(int threads, int openMax, ThreadFactory factory, LongConsumer countBytes) {
    this.countBytes = countBytes;
    this.openMax = openMax;
    this.threads = new ThreadPool(threads, new PriorityBlockingQueue<>(OPEN_USUALLY, NEWEST_FIRST), factory);
    this.threads.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
  }

  /// Ends the threads without waiting for that. Steps that have not begun are discarded.
  public void end() {
    threads.shutdownNow();
  }

  /// The executor for the steps of a new handshake.
  Executor next() {
    long number = numbers.incrementAndGet();
    return task -> threads.execute(new Step(number, task));
  }

  /// Counts a handshake with an unauthenticated peer.
  ///
  /// @return to be run when the handshake ends, successfully or not
  Runnable opened(Channel connection) {
    long number = numbers.incrementAndGet();
    open.put(number, connection);
    countBytes.accept(MemoryPlan.HANDSHAKE_BYTES);
    if (openCount.incrementAndGet() > openMax) {
      Map.Entry<Long, Channel> oldest = open.firstEntry();
      if (oldest != null) {
        LOG.atWarn().addKeyValue("remote-addr", String.valueOf(oldest.getValue().remoteAddress()))
            .addKeyValue("limit", openMax)
            .log("too many TLS handshakes are under way; the oldest is cut off");
        Connections.cut(oldest.getValue());
      }
    }
    return () -> {
      if (open.remove(number) != null) {
        openCount.decrementAndGet();
        countBytes.accept(-MemoryPlan.HANDSHAKE_BYTES);
      }
    };
  }
}
