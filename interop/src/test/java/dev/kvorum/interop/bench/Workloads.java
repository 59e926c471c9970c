package dev.kvorum.interop.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/// The program of a [ClientProcess]. It reads one command a line, and prints one line of numbers for each.
public final class Workloads {
  public static final String PREFIX = "bench/";
  public static final int VALUE_BYTES = 256;
  /// How many keys the puts and gets use.
  public static final int KEYS = 1_000;

  private final MeasuredClient client;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final byte[][] keys = IntStream.range(0, KEYS).mapToObj(Workloads::key).toArray(byte[][]::new);
  private final byte[] value = new byte[VALUE_BYTES];
  private final Semaphore acquired = new Semaphore(0);
  private final Semaphore mayRelease = new Semaphore(0);
  private final List<Future<?>> contenders = new ArrayList<>();

  private Workloads(MeasuredClient client) {
    this.client = client;
  }

  public static byte[] key(int index) {
    return (PREFIX + (1_000_000 + index)).getBytes(StandardCharsets.UTF_8);
  }

  /// Takes `kvorum` or `jetcd`, and the endpoint.
  public static void main(String[] arguments) {
    try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      Workloads workloads =
          new Workloads(arguments[0].equals("jetcd") ? new JetcdClient(arguments[1]) : new KvorumClient(arguments[1]));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        System.out.println(ClientProcess.RESULT + workloads.run(line.split(" ", -1)));
      }
      System.exit(0);
    } catch (Exception | Error e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  /// Puts and gets return their rates. The other commands return their time in milliseconds.
  private String run(String[] words) throws Exception {
    long startNanos = System.nanoTime();
    int count = Integer.parseInt(words[1]);
    switch (words[0]) {
      case "put", "get" -> {
        return requests(words[0].equals("put"), count, words[2].equals("async"), Long.parseLong(words[3]));
      }
      case "queue" -> queue(count);
      case "handover" -> {
        mayRelease.release(count);
        awaitHolders(count);
      }
      case "release" -> {
        mayRelease.release(count);
        awaitAll(contenders);
        contenders.clear();
      }
      case "load" -> {
        if (client.load(PREFIX) != count) {
          throw new IllegalStateException("not all keys were loaded");
        }
      }
      default -> throw new IllegalArgumentException(words[0]);
    }
    return Double.toString((System.nanoTime() - startNanos) / 1e6);
  }

  private void queue(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      contenders.add(threads.submit(() -> {
        AutoCloseable lock = client.lock("lock");
        acquired.release();
        mayRelease.acquire();
        lock.close();
        return true;
      }));
    }
    awaitHolders(1);
  }

  private void awaitHolders(int count) throws InterruptedException {
    if (!acquired.tryAcquire(count, 1, TimeUnit.MINUTES)) {
      throw new IllegalStateException("the lock was not acquired");
    }
  }

  /// Returns the responses per second of CPU time, and per second.
  private String requests(boolean puts, int concurrency, boolean isAsync, long millis) throws Exception {
    LongAdder responses = new LongAdder();
    List<Future<?>> loops = new ArrayList<>();
    long startCpuNanos = cpuNanos();
    long startNanos = System.nanoTime();
    long endNanos = startNanos + TimeUnit.MILLISECONDS.toNanos(millis);
    for (int i = 0; i < concurrency; i++) {
      if (isAsync) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        sendAsync(puts, endNanos, responses, ended);
        loops.add(ended);
      } else {
        loops.add(threads.submit(() -> sendBlocking(puts, endNanos, responses)));
      }
    }
    awaitAll(loops);
    long nanos = System.nanoTime() - startNanos;
    return responses.sum() * 1e9 / (cpuNanos() - startCpuNanos) + " " + responses.sum() * 1e9 / nanos;
  }

  private boolean sendBlocking(boolean puts, long endNanos, LongAdder responses) throws Exception {
    while (System.nanoTime() - endNanos < 0) {
      if (puts) {
        client.put(randomKey(), value);
      } else {
        client.get(randomKey());
      }
      responses.increment();
    }
    return true;
  }

  private void sendAsync(boolean puts, long endNanos, LongAdder responses, CompletableFuture<Boolean> ended) {
    (puts ? client.putAsync(randomKey(), value) : client.getAsync(randomKey())).whenComplete((response, failure) -> {
      responses.increment();
      if (failure != null) {
        ended.completeExceptionally(failure);
      } else if (System.nanoTime() - endNanos < 0) {
        sendAsync(puts, endNanos, responses, ended);
      } else {
        ended.complete(true);
      }
    });
  }

  private byte[] randomKey() {
    return keys[ThreadLocalRandom.current().nextInt(KEYS)];
  }

  private static void awaitAll(List<Future<?>> futures) throws Exception {
    for (Future<?> future : futures) {
      future.get(1, TimeUnit.MINUTES);
    }
  }

  /// User and system time of the process, without the JIT compilers, which are idle in a long-running application.
  private static long cpuNanos() throws IOException {
    long nanos = ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    for (Path compiler : CompilerThreads.ALL) {
      nanos -= Long.parseLong(Files.readString(compiler.resolve("schedstat")).split(" ", -1)[0]);
    }
    return nanos;
  }

  /// Their number is fixed by a flag of the JVM.
  private static final class CompilerThreads {
    static final List<Path> ALL = new ArrayList<>();

    static {
      try (DirectoryStream<Path> tasks = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
        for (Path task : tasks) {
          if (Files.readString(task.resolve("comm")).contains(" CompilerThre")) {
            ALL.add(task);
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
