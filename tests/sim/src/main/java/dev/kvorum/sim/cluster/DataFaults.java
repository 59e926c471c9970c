package dev.kvorum.sim.cluster;

import dev.kvorum.simdisk.SimDisk;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;

/// The faults that only a self-healing cluster survives. A majority always keeps its data.
final class DataFaults {
  /// In act one. The wait between two replacements of a member doubles.
  static final int FAULTS_MAX = 7;

  /// With the default settings, a member replaces its data five times, and the fourth time after a wait of two minutes.
  private static final int FAULTS_MAX_WITH_DEFAULTS = 2;

  /// How long a second process with a member's name runs.
  static final long DUPLICATE_NANOS = 3_000_000_000L;

  private final Cluster cluster;
  private final Trouble trouble;
  private final SplittableRandom random;
  private final Map<Node, SimDisk> backups = new HashMap<>();
  private int faults;

  private enum Kind {
    WIPE,
    WIPE_BEHIND_A_PARTITION,
    OLD_COPY,
    DB_BYTE_WHILE_STOPPED,
    DB_BYTE_WHILE_RUNNING,
    WAL_BYTE_WHILE_STOPPED,
    WAL_BYTE_WHILE_RUNNING,
    VALUE_WHILE_STOPPED,
    VALUE_WHILE_RUNNING,
    VALUE_WITH_VALID_CHECKSUMS,
    SECOND_PROCESS
  }

  DataFaults(Cluster cluster, Trouble trouble, SplittableRandom random) {
    this.cluster = cluster;
    this.trouble = trouble;
    this.random = random;
  }

  void scheduleNext() {
    int faultsMax = cluster.scenario().healing().hasDefaults() ? FAULTS_MAX_WITH_DEFAULTS : FAULTS_MAX;
    cluster.scheduler().after(
        random.nextLong(2 * cluster.scenario().healing().faultEveryNanos()),
        () -> {
          if (!cluster.isHealing() && faults < faultsMax) {
            injectSomewhere();
            cluster.members().forEach(this::backUp);
            scheduleNext();
          }
        });
  }

  private void backUp(Node node) {
    boolean isIntact = node.isReadReplica() ? cluster.ledger().isIntact(node.id()) : node.isIntactVoter();
    if (isIntact && node.isReady() && (!backups.containsKey(node) || random.nextInt(3) == 0)) {
      backups.put(node, node.disk().copy());
    }
  }

  private boolean hasMajorityWithout(Node node) {
    return cluster.intactVotersBesides(node) > cluster.size() / 2;
  }

  void injectSomewhere() {
    List<Node> targets =
        cluster.members().stream()
            .filter(node -> !cluster.ledger().isRemovedByOperator(node.id())) // the machine is switched off
            .filter(node -> hasMajorityWithout(node) && !node.isDiskSpoilt())
            .toList();
    if (targets.isEmpty()) {
      return;
    }
    Node node = targets.get(random.nextInt(targets.size()));
    Kind kind = random.nextInt(8) == 0 ? Kind.OLD_COPY : Kind.values()[random.nextInt(Kind.values().length)];
    if (isPossible(kind, node) && inject(kind, node)) {
      faults++;
      cluster.count("fault: " + kind.name().toLowerCase(Locale.ROOT).replace('_', ' '));
    }
    node.startAfter(1_000_000L << random.nextInt(12));
  }

  private boolean isPossible(Kind kind, Node node) {
    return switch (kind) {
      case WIPE_BEHIND_A_PARTITION -> node.isReady() && !cluster.isHealing();
      case WIPE, SECOND_PROCESS -> node.isReady() || random.nextInt(4) == 0;
      case OLD_COPY -> node.isReady() && backups.containsKey(node);
      // new checksums would hide an earlier change of other data
      case VALUE_WITH_VALID_CHECKSUMS -> node.member() != null && cluster.ledger().isIntact(node.id());
      default -> node.member() != null;
    };
  }

  /// @return false if there was nothing to change
  private boolean inject(Kind kind, Node node) {
    Volume volume = new Volume(cluster, node);
    if (kind.name().endsWith("STOPPED")) {
      volume.stopMachine();
    }
    return switch (kind) {
      case DB_BYTE_WHILE_STOPPED, DB_BYTE_WHILE_RUNNING -> volume.changeByte("/db", random);
      case WAL_BYTE_WHILE_STOPPED, WAL_BYTE_WHILE_RUNNING -> volume.changeByte(".wal", random);
      case VALUE_WHILE_STOPPED, VALUE_WHILE_RUNNING -> volume.changeCanary();
      case VALUE_WITH_VALID_CHECKSUMS -> volume.changeCanaryAndChecksums();
      case WIPE -> {
        volume.wipe();
        if (random.nextBoolean()) {
          volume.changeNextReceivedDatabase(random.nextBoolean());
        }
        yield true;
      }
      case WIPE_BEHIND_A_PARTITION -> {
        volume.wipe();
        trouble.isolate(node, random.nextLong(10_000_000_000L));
        yield true;
      }
      case OLD_COPY -> {
        volume.restoreFiles(Objects.requireNonNull(backups.get(node)));
        yield true;
      }
      case SECOND_PROCESS -> {
        startDuplicate(node);
        yield true;
      }
    };
  }

  private void startDuplicate(Node original) {
    Node duplicate = cluster.duplicate(original);
    if (random.nextBoolean()) {
      cluster.network().cut(duplicate.address(), original.address()); // only the leader can notice the original
    }
    duplicate.start();
    cluster.scheduler().after(DUPLICATE_NANOS, duplicate::remove);
  }
}
