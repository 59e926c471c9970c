package dev.kvorum.recipefaults.process;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Scheduler;
import dev.kvorum.client.rpc.Calls;
import java.time.Duration;
import java.util.Random;

/// A client with its own threads and its own network link, which can be paused, partitioned and killed. Thread-safe.
public final class ClientProcess {
  private final String name;
  private final ProcessScheduler scheduler;
  private final Link link;
  private final Etcd etcd;
  private volatile boolean isAlive = true;

  /// @param timeout of the client's requests
  public ClientProcess(
      String name, Calls transport, Duration timeout, Scheduler clock, Random random, Journal journal) {
    this.name = name;
    this.scheduler = new ProcessScheduler(name, clock, random, journal);
    this.link = new Link(transport, scheduler, new ProcessScheduler(name + "-link", clock, random, journal), journal);
    this.etcd = Etcd.over(link, scheduler, timeout);
  }

  public Etcd etcd() {
    return etcd;
  }

  public ProcessScheduler scheduler() {
    return scheduler;
  }

  public Link link() {
    return link;
  }

  /// False after [#kill] and [#close].
  public boolean isAlive() {
    return isAlive;
  }

  /// No more code of the process runs, not even a `finally` block.
  public void kill() {
    isAlive = false;
    scheduler.suspend();
    link.close();
  }

  /// Closes the client while its recipes are in use. After a [#kill], this lets the threads run to their end.
  public void close() {
    isAlive = false;
    scheduler.run(etcd::close);
    scheduler.resume();
  }

  @Override
  public String toString() {
    return name;
  }
}
