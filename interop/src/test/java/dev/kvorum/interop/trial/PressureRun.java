package dev.kvorum.interop.trial;

import dev.kvorum.interop.trial.PressureMix.Fault;
import dev.kvorum.interop.trial.PressureMix.FollowerDown;
import dev.kvorum.interop.trial.PressureMix.LargeValues;
import dev.kvorum.interop.trial.PressureMix.Phase;
import dev.kvorum.interop.trial.PressureMix.SlowFollower;
import dev.kvorum.interop.trial.PressureMix.Stalled;
import dev.kvorum.interop.trial.PressureMix.StoreFault;
import dev.kvorum.rig.ClientPort;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Host;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.RigException;
import dev.kvorum.rig.Stall;
import dev.kvorum.rig.StalledClients;
import dev.kvorum.rig.TlsFiles;
import dev.kvorum.sim.Finding;
import dev.kvorum.testing.Await;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One [PressureMix] against a new cluster, and the verdict.
final class PressureRun implements AutoCloseable {
  private static final Pattern OUT_OF_MEMORY = Pattern.compile("OutOf\\w*MemoryError[\\w :(),]*");
  private static final int FILL_VALUE_BYTES = 1_000_000;
  /// Gives the stalled watchers events in every mix.
  private static final int STEADY_VALUE_BYTES = 100_000;
  private static final long STEADY_PAUSE_NANOS = 100_000_000;
  /// The leases of the [Load] are renewed through any member, also through the slow follower.
  private static final int LOAD_TTL_SECONDS = 30;
  private static final int FILL_CLIENT = 300;

  private final PressureMix mix;
  private final @Nullable FaultyStore store;
  private final TlsFiles certificate;
  private final @Nullable Path temporary;
  private final Cluster cluster;
  /// Where the stalled and the well-behaved clients connect. All other clients use the plain port, because the
  /// trial's JVM encrypts too slowly for their large values.
  private final Map<Node, ClientPort> ports = new HashMap<>();
  /// What ends each phase in progress.
  private final Map<Phase, Runnable> active = new IdentityHashMap<>();
  /// Of the well-behaved clients. They do not end the run.
  private final List<String> complaints = new ArrayList<>();
  private boolean isClosing;
  private int stalledClients;
  private long largeBytes;
  private long longestStepNanos;

  private record Roles(Node leader, Node follower, Node slow) {
    Node target(boolean isLeader) {
      return isLeader ? leader : follower;
    }
  }

  /// @param temporary the directory for the members' temporary files; null for their default
  PressureRun(PressureMix mix, Path directory, TlsFiles certificate, @Nullable Path temporary)
      throws IOException, InterruptedException {
    this.temporary = temporary;
    this.mix = mix;
    this.certificate = certificate;
    Path objects = directory.resolve("store");
    FaultyStore backup =
        mix.has(new StoreFault(true))
            ? new FaultyS3Store(objects)
            : mix.has(new StoreFault(false)) ? FaultyFileStore.create(objects) : null;
    store = backup;
    cluster = new Cluster(directory, mix.conditions(), flags(), _ -> backup == null ? Host.LOOPBACK : backup.host());
  }

  private List<String> flags() {
    // three members and all clients share the processors of one machine
    List<String> flags = new ArrayList<>(List.of("--election-timeout=2000", "--heartbeat-interval=200"));
    if (mix.has(new FollowerDown())) {
      flags.addAll(List.of("--snapshot-count=20", "--snapshot-catchup-entries=20"));
    }
    if (store != null) {
      flags.add("--backup-url=" + store.url());
      flags.add("--backup-key-file=" + Objects.toString(store.keyFile(), ""));
      flags.add("--backup-snapshot-interval=10s");
    }
    return flags;
  }

  /// @return what was seen
  /// @throws Finding.Found when a promise was broken
  String run(List<Program> programs, SplittableRandom random) {
    cluster.found(programs, this::prepare);
    cluster.nodes().forEach(Node::trackMemory);
    Node leader = cluster.leader();
    List<Node> followers = cluster.allExcept(leader);
    Roles roles = new Roles(leader, followers.getFirst(), followers.getLast());
    try (Load load = Load.begin(cluster, random, LOAD_TTL_SECONDS)) {
      for (int key = 0; key < LargeWriters.KEYS; key++) {
        putLarge(leader, load.history(), key);
      }
      press(roles, load);
      cluster.nodes().forEach(node -> putLarge(node, load.history(), 0));
      Verdict verdict = load.judge();
      requireMembersWell();
      long snapshots = roles.slow().logged(Node.SNAPSHOT_APPLIED);
      String seen =
          "%,d stalled, %d MB of large values, %d snapshots installed, longest step %.1f s; %s"
              .formatted(stalledClients, largeBytes / 1_000_000, snapshots, longestStepNanos / 1e9, verdict);
      if (!complaints.isEmpty()) {
        throw new Finding.Found("serves", String.join("; ", complaints) + "; " + seen);
      }
      return seen;
    } catch (Finding.Found | RigException | Await.Timeout e) {
      requireMembersWell(); // a member's failure explains what the clients saw
      throw e;
    }
  }

  private void prepare(Node node) {
    node.peerRelay();
    if (temporary != null) {
      node.setVariable("TMPDIR", temporary.toString());
    }
    ports.put(node, node.listenPort());
    if (mix.hasTls()) {
      node.addFlags(certificate.flags("--"));
      ports.put(node, node.addClientTlsPort());
    }
  }

  /// A new connection must get a large value through: the member neither hangs nor has lost its free memory.
  private void putLarge(Node node, History history, int key) {
    ManagedChannel channel = node.clientPort().connect();
    try {
      Await.until(
          node + " takes a large value",
          () -> {
            cluster.nodes().forEach(Node::requireNotEnded);
            return history.put(FILL_CLIENT, channel, LargeWriters.put(history, key, FILL_VALUE_BYTES), 5_000) != null;
          });
    } finally {
      channel.shutdownNow();
    }
  }

  /// Runs all phases.
  private void press(Roles roles, Load load) {
    History history = load.history();
    try (WellBehavedClient atLeader = new WellBehavedClient(301, "the leader", port(roles.leader()), history);
        WellBehavedClient atFollower = new WellBehavedClient(302, "the follower", port(roles.follower()), history);
        LargeWriters steady = new LargeWriters(roles.leader(), history, 1, STEADY_VALUE_BYTES, STEADY_PAUSE_NANOS)) {
      for (int second = 0; second <= PressureMix.SECONDS; second++) {
        for (Phase phase : mix.phases()) {
          if (phase.from() == second) {
            active.put(phase, begin(phase.fault(), roles, history));
          } else if (phase.until() == second) {
            Objects.requireNonNull(active.remove(phase)).run();
          }
        }
        load.goOn(1_000_000_000L);
        requireMembersWell();
      }
      largeBytes += steady.writtenBytes();
      for (WellBehavedClient client : List.of(atLeader, atFollower)) {
        client.finish();
        client.complaint().ifPresent(complaints::add);
        longestStepNanos = Math.max(longestStepNanos, client.longestStepNanos());
      }
    }
  }

  private ClientPort port(Node node) {
    return Objects.requireNonNull(ports.get(node));
  }

  /// @return what ends the fault
  private Runnable begin(Fault fault, Roles roles, History history) {
    Node slow = roles.slow();
    return switch (fault) {
      case Stalled(Stall stall, int count, boolean hasWideWindows, boolean isAtLeader) -> {
        StalledClients clients = new StalledClients(port(roles.target(isAtLeader)), "", stall, count, hasWideWindows);
        yield () -> {
          try (clients) {
            // a slow machine makes the phase longer, and not weaker
            Await.until(fault + " are accepted or refused", () -> isClosing || clients.arrived() == count);
            stalledClients += count;
          }
        };
      }
      case LargeValues(int count, int valueBytes, boolean isAtLeader) -> {
        LargeWriters writers = new LargeWriters(roles.target(isAtLeader), history, count, valueBytes, 0);
        yield () -> {
          writers.close();
          largeBytes += writers.writtenBytes();
        };
      }
      case SlowFollower(int bytesPerSecond) -> {
        slow.peerRelay().throttle(bytesPerSecond);
        yield () -> slow.peerRelay().throttle(0);
      }
      case FollowerDown _ -> {
        slow.kill();
        yield slow::start;
      }
      case StoreFault _ -> Objects.requireNonNull(store).stall();
    };
  }

  private void requireMembersWell() {
    for (Node node : cluster.nodes()) {
      Matcher error = OUT_OF_MEMORY.matcher(node.output());
      if (error.find()) {
        throw new Finding.Found("memory", node.name() + " has logged " + error.group());
      }
      if (node.hasEnded()) {
        throw new Finding.Found("runs", node.name() + " has ended with status " + node.process().exitValue());
      }
    }
    if (peakBytes() > mix.conditions().memoryBytes()) {
      throw new Finding.Found("memory", "a member had more anonymous resident memory than its limit");
    }
  }

  /// The most anonymous resident memory that any member has had.
  long peakBytes() {
    return cluster.nodes().stream().mapToLong(Node::anonymousPeakBytes).max().orElse(0);
  }

  @Override
  public void close() {
    isClosing = true;
    try (cluster;
        FaultyStore _ = store) {
      active.values().forEach(Runnable::run);
    }
  }
}
