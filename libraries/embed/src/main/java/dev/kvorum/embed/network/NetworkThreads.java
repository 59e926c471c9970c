package dev.kvorum.embed.network;

import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.tls.Handshakes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the threads of some sockets with the caller's factories, and ends all of them in [#close].
final class NetworkThreads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkThreads.class);

  /// The system's resolver cannot be interrupted, and may wait about this long for name servers.
  private static final long END_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Function<String, ThreadFactory> factories;
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final List<Runnable> endings = new ArrayList<>();

  NetworkThreads(Function<String, ThreadFactory> factories) {
    this.factories = factories;
  }

  EventLoops newLoops(String kind, int count) {
    EventLoops loops = new EventLoops(kind, count, this::factory);
    endings.add(loops::end);
    return loops;
  }

  Handshakes newHandshakes(int count, int openMax) {
    Handshakes handshakes = new Handshakes(count, openMax, factory("handshakes"));
    endings.add(handshakes::end);
    return handshakes;
  }

  private ThreadFactory factory(String kind) {
    ThreadFactory factory = factories.apply(kind);
    return task -> {
      threads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
      Thread thread = factory.newThread(task);
      threads.add(thread);
      return thread;
    };
  }

  /// Waits for the end of the threads, even if the calling thread is interrupted.
  @Override
  public void close() {
    endings.forEach(Runnable::run);
    long deadline = System.nanoTime() + END_NANOS;
    boolean interrupted = false;
    for (List<Thread> left = alive(); !left.isEmpty(); left = alive()) {
      long nanos = deadline - System.nanoTime();
      if (nanos <= 0) {
        LOG.atWarn().addKeyValue("threads", left.stream().map(Thread::getName).toList()).log("threads did not end");
        break;
      }
      try {
        TimeUnit.NANOSECONDS.timedJoin(left.getFirst(), nanos);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private List<Thread> alive() {
    return threads.stream().filter(thread -> thread.isAlive() && thread != Thread.currentThread()).toList();
  }
}
