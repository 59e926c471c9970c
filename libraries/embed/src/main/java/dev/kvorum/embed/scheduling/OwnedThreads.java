package dev.kvorum.embed.scheduling;

import dev.kvorum.client.rpc.ApplicationLoader;
import dev.kvorum.embed.log.CurrentMember;
import dev.kvorum.env.IoTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The daemon threads of one owner, such as a member. They carry the owner's name and end with the owner. Thread-safe.
public final class OwnedThreads {
  private static final long IDLE_SECONDS = 10;

  private final String prefix;
  private final @Nullable String member;
  private final @Nullable ClassLoader loader = ApplicationLoader.current();
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final List<ExecutorService> pools = new CopyOnWriteArrayList<>();

  /// Threads that work for no single member.
  public OwnedThreads() {
    this.prefix = "kvorum-";
    this.member = null;
  }

  public OwnedThreads(String member) {
    this.prefix = "kvorum-" + member + "-";
    this.member = member;
  }

  /// The threads take neither thread locals nor a priority from the application's thread that creates them. Their
  /// context class loader is that of the thread that created this object.
  public ThreadFactory factory(String name) {
    AtomicInteger count = new AtomicInteger();
    return task -> {
      int number = count.incrementAndGet();
      Thread thread = new Thread(null, () -> run(task), prefix + name + (number == 1 ? "" : "-" + number), 0, false);
      thread.setDaemon(true);
      thread.setPriority(Thread.NORM_PRIORITY);
      thread.setContextClassLoader(loader);
      threads.removeIf(old -> old.getState() == Thread.State.TERMINATED);
      threads.add(thread);
      return thread;
    };
  }

  /// Runs `task` on the calling thread, with the owner's name in its log lines.
  public void run(Runnable task) {
    if (member == null) {
      task.run();
    } else {
      CurrentMember.run(member, task);
    }
  }

  /// [#run] for work that can fail.
  public void call(IoTask work) throws IOException {
    try {
      run(
          () -> {
            try {
              work.run();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /// Rejects tasks when `backlogMax` are waiting, and after [#end].
  public Executor pool(String name, int threadCount, int backlogMax) {
    return pool(name, threadCount, threadCount, new LinkedBlockingQueue<>(backlogMax));
  }

  private Executor pool(String name, int coreCount, int countMax, BlockingQueue<Runnable> queue) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(coreCount, countMax, IDLE_SECONDS, TimeUnit.SECONDS, queue, factory(name));
    pool.allowCoreThreadTimeOut(true);
    pools.add(pool);
    return pool;
  }

  /// Starts another thread whenever all are busy.
  public Executor growingPool(String name) {
    return pool(name, 0, Integer.MAX_VALUE, new SynchronousQueue<>());
  }

  /// Lets the pools finish their tasks, and waits for all threads but the calling one. An interrupt stays pending.
  ///
  /// @return the names of the threads that still ran after the timeout; they are interrupted
  public List<String> end(long timeoutNanos) {
    pools.forEach(ExecutorService::shutdown);
    long deadlineNanos = System.nanoTime() + timeoutNanos;
    boolean interrupted = false;
    List<Thread> running = running();
    while (!running.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
      try {
        TimeUnit.NANOSECONDS.timedJoin(running.getFirst(), deadlineNanos - System.nanoTime());
      } catch (InterruptedException e) {
        interrupted = true;
      }
      running = running();
    }
    running.forEach(Thread::interrupt);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return running.stream().map(Thread::getName).toList();
  }

  private List<Thread> running() {
    return threads.stream().filter(thread -> thread.isAlive() && thread != Thread.currentThread()).toList();
  }
}
