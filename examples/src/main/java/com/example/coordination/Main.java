package com.example.coordination;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/// Connects to `ETCDCTL_ENDPOINTS` and runs one example. Ctrl-C interrupts the example, which then closes its recipe.
public final class Main {
  private static final String USAGE =
      "usage: examples/start register ADDRESS | discover | config | lock NAME | leader NAME";
  private static final long CLOSE_TIMEOUT_MILLIS = 5_000;

  private interface Example {
    void run(Etcd etcd) throws InterruptedException, ExecutionException;
  }

  private Main() {}

  public static void main(String[] args) throws ExecutionException {
    System.setProperty("java.util.logging.SimpleFormatter.format", "%4$s: %5$s%n");
    try {
      run(select(args));
    } catch (InterruptedException e) {
      // Ctrl-C: the JVM is already exiting.
    } catch (IllegalArgumentException | RequestException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  private static Example select(String[] args) {
    if (args.length == 1) {
      return switch (args[0]) {
        case "discover" -> DiscoveryExample::discover;
        case "config" -> ConfigExample::run;
        default -> throw new IllegalArgumentException(USAGE);
      };
    }
    return switch (args.length == 2 ? args[0] : "") {
      case "register" -> etcd -> DiscoveryExample.register(etcd, args[1]);
      case "lock" -> etcd -> LockExample.run(etcd, args[1]);
      case "leader" -> etcd -> LeaderExample.run(etcd, args[1]);
      default -> throw new IllegalArgumentException(USAGE);
    };
  }

  private static void run(Example example) throws InterruptedException, ExecutionException {
    String endpoints = System.getenv().getOrDefault("ETCDCTL_ENDPOINTS", "");
    if (endpoints.isBlank()) {
      throw new IllegalArgumentException("ETCDCTL_ENDPOINTS is not set. Start bin/cluster, and copy its export line.");
    }
    Thread main = Thread.currentThread();
    CompletableFuture<Void> closed = new CompletableFuture<>();
    Runnable stop =
        () -> {
          main.interrupt();
          closed.completeOnTimeout(null, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(stop));
    try (Etcd etcd = Etcd.connect(endpoints.split(","))) {
      example.run(etcd);
    } finally {
      closed.complete(null);
    }
  }
}
