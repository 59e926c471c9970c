package dev.kvorum.recipefaults;

import dev.kvorum.client.KeyValue;
import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipefaults.process.Link;
import dev.kvorum.recipefaults.workload.RunContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Injects random faults, several at a time, and ends each one after a random time.
final class FaultSchedule {
  private static final int PROCESSES = 3;

  private enum Kind {
    MEMBER_KILL,
    MEMBER_PAUSE,
    MEMBER_PARTITION,
    PROCESS_KILL,
    PROCESS_PAUSE,
    PROCESS_PARTITION,
    CLIENT_CLOSE,
    LOSSY_LINK,
    COMPACTION,
    REVOKED_LEASES,
    DELETED_KEYS
  }

  private record Active(String target, long endNanos, Runnable end) {}

  private final TestCluster cluster;
  private final RunContext run;
  private final Random random;
  private final Supplier<ClientProcess> newProcess;
  private final int usualFaultPercent;
  private final List<ClientProcess> processes = new ArrayList<>();
  private final List<Active> active = new ArrayList<>();
  /// Each kind takes place once before any kind is repeated, so that even a short run has all kinds.
  private final List<Kind> due = new ArrayList<>();
  private int rounds;

  FaultSchedule(TestCluster cluster, RunContext run, Random random, Supplier<ClientProcess> newProcess) {
    this.cluster = cluster;
    this.run = run;
    this.random = random;
    this.newProcess = newProcess;
    this.usualFaultPercent = random.nextInt(3) * 3;
  }

  /// Starts the processes, injects each kind of fault `times` times, and leaves the last faults active.
  ///
  /// @param interval the mean time between two faults
  void run(int times, Duration interval) {
    for (int i = 0; i < PROCESSES; i++) {
      processes.add(startProcess());
    }
    while (rounds < times || !due.isEmpty()) {
      advanceTo(cluster.clock().nanos() + random.nextLong(2 * interval.toNanos()));
      injectNext();
    }
    advanceTo(cluster.clock().nanos() + run.ttl().toNanos());
  }

  /// Ends all faults.
  void heal() {
    while (!active.isEmpty()) {
      endFirst();
    }
  }

  private ClientProcess startProcess() {
    ClientProcess process = newProcess.get();
    process.link().setFaultPercent(usualFaultPercent);
    return process;
  }

  private void advanceTo(long nanos) {
    while (!active.isEmpty() && active.getFirst().endNanos < nanos) {
      cluster.advance(until(active.getFirst().endNanos));
      endFirst();
    }
    cluster.advance(until(nanos));
  }

  private Duration until(long nanos) {
    return Duration.ofNanos(Math.max(0, nanos - cluster.clock().nanos()));
  }

  private void endFirst() {
    Active fault = active.removeFirst();
    run.journal().log("faults", "the fault of " + fault.target + " ends");
    fault.end.run();
  }

  private void injectNext() {
    if (due.isEmpty()) {
      rounds++;
      due.addAll(List.of(Kind.values()));
    }
    Collections.shuffle(due, random);
    for (int i = 0; i < due.size(); i++) {
      if (inject(due.get(i))) {
        due.remove(i);
        return;
      }
    }
  }

  /// @return false if the chosen target cannot have a fault now
  private boolean inject(Kind kind) {
    int slot = random.nextInt(PROCESSES);
    ClientProcess process = processes.get(slot);
    String name = process.toString();
    return switch (kind) {
      case MEMBER_KILL -> injectIntoMember(kind, TestCluster.Fault.KILL);
      case MEMBER_PAUSE -> injectIntoMember(kind, TestCluster.Fault.PAUSE);
      case MEMBER_PARTITION -> injectIntoMember(kind, TestCluster.Fault.PARTITION);
      case PROCESS_KILL -> begin(kind, name, 0.3, () -> replace(slot, process::kill));
      case CLIENT_CLOSE -> begin(kind, name, 0.3, () -> replace(slot, process::close));
      case PROCESS_PAUSE -> begin(kind, name, 2.5, () -> pause(process));
      case PROCESS_PARTITION -> begin(kind, name, 2.5, () -> partition(process.link()));
      case LOSSY_LINK -> begin(kind, name, 2.5, () -> makeLossy(process.link()));
      case COMPACTION -> {
        run.operator().compact();
        yield true;
      }
      case REVOKED_LEASES -> disturbLeasedKeys(run.operator()::revoke);
      case DELETED_KEYS -> disturbLeasedKeys(run.operator()::delete);
    };
  }

  /// Prefers the leader, and usually leaves a quorum.
  private boolean injectIntoMember(Kind kind, TestCluster.Fault fault) {
    List<Integer> healthy = IntStream.range(0, TestCluster.SIZE).filter(i -> isHealthy(member(i))).boxed().toList();
    if (healthy.isEmpty() || healthy.size() < TestCluster.SIZE && random.nextInt(4) != 0) {
      return false;
    }
    int any = healthy.get(random.nextInt(healthy.size()));
    int index = random.nextBoolean() ? any : healthy.stream().filter(cluster::isLeader).findFirst().orElse(any);
    return begin(kind, member(index), 1.5, () -> cluster.inject(fault, index));
  }

  private static String member(int index) {
    return "member-" + (index + 1);
  }

  private boolean isHealthy(String target) {
    return active.stream().noneMatch(fault -> fault.target.equals(target));
  }

  /// @param ttlsMax the longest duration of the fault, as a multiple of the leases' TTL
  /// @param start starts the fault, and returns what ends it
  private boolean begin(Kind kind, String target, double ttlsMax, Supplier<Runnable> start) {
    if (!isHealthy(target)) {
      return false;
    }
    String name = kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    run.journal().count("faults", name);
    run.journal().log("faults", name + " " + target);
    // The first faults are long, so that even a short run has a pause and a partition that outlast the leases.
    long nanos = (long) (random.nextDouble(rounds == 1 ? 0.6 : 0.02, 1) * ttlsMax * run.ttl().toNanos());
    active.add(new Active(target, cluster.clock().nanos() + nanos, start.get()));
    active.sort(Comparator.comparingLong(Active::endNanos));
    return true;
  }

  private Runnable replace(int slot, Runnable end) {
    end.run();
    return () -> processes.set(slot, startProcess());
  }

  private Runnable pause(ClientProcess process) {
    process.scheduler().suspend();
    return process.scheduler()::resume;
  }

  /// Most partitions end with a compaction and broken streams, so that the watches cannot resume.
  private Runnable partition(Link link) {
    link.partition();
    return () -> {
      if (random.nextInt(3) != 0) {
        run.operator().compact();
        link.resetStreams();
        cluster.advance(Duration.ofMillis(50));
      }
      link.reconnect();
    };
  }

  private Runnable makeLossy(Link link) {
    link.setFaultPercent(random.nextInt(20, 70));
    link.resetStreams();
    return () -> link.setFaultPercent(usualFaultPercent);
  }

  private boolean disturbLeasedKeys(Consumer<KeyValue> fault) {
    run.operator().history().state("").values().stream()
        .filter(key -> key.lease() != 0 && random.nextInt(3) == 0)
        .forEach(fault);
    return true;
  }
}
