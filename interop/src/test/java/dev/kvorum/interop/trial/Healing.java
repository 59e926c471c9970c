package dev.kvorum.interop.trial;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.interop.trial.HealingReports.Step;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Node;
import dev.kvorum.sim.Finding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/// In each round, the data of one member is deleted, damaged or replaced by an old backup. With an unchanged command
/// line, the member must return as a voter with a new ID and the same keys as the others.
final class Healing implements Trial {
  /// The default limits stop a member that is damaged as often as here. The faster scrub shortens the rounds.
  private static final String[] FLAGS = {
    "--self-heal-backoff=0s", "--self-heal-max-set-aside=100000", "--scrub-bytes-per-second=16777216"
  };

  private static final int WRITES_PER_ROUND = 50;
  private static final int LEASE_SECONDS = 30;

  private enum Fault {
    DATABASE_BYTE("a byte of the database changed"),
    DELETION("directory deleted"),
    WAL_BYTE("a byte of the WAL changed"),
    RECENT_COPY("a recent copy of the directory put back"),
    SNAPSHOT("restored from an old snapshot"),
    LIVE_DATABASE_BYTE("a byte of the database changed"),
    FIRST_COPY("the first copy of the directory put back"),
    LIVE_WAL_BYTE("a byte of the WAL changed"),
    OVERWRITE("a recent copy written over the files"),
    LIVE_DELETION("directory deleted");

    final String description;

    Fault(String description) {
      this.description = description;
    }

    boolean isLive() {
      return this == LIVE_DATABASE_BYTE || this == LIVE_WAL_BYTE || this == LIVE_DELETION;
    }
  }

  @Override
  public String run(Stage stage) {
    stage.requireThreeMembers();
    try (HealingCluster healing = new HealingCluster(stage.directory(), stage.conditions(), stage.program(), FLAGS)) {
      healing.growTo(stage.members());
      try (Load load = Load.begin(healing, stage.random(), LEASE_SECONDS)) {
        return new Rounds(stage, healing, load).run();
      }
    }
  }

  private record Rounds(Stage stage, HealingCluster healing, Load load) {
    String run() {
      Commands.run(
          tool("etcdctl").toString(), "--endpoints=" + healing.leader().clientUrl(), "snapshot", "save", snapshot());
      healing.nodes().forEach(node -> backUp(node, Fault.FIRST_COPY));
      List<Long> healingNanos = new ArrayList<>();
      for (int round = 1; round <= stage.times(); round++) {
        int cycle = (round - 1) / Fault.values().length; // each fault hits leaders and followers in turn
        Fault fault = Fault.values()[(round - 1) % Fault.values().length];
        healingNanos.add(play(round, fault, (fault.ordinal() + cycle) % 2 == 0));
      }
      return "%d rounds; healthy after %s; %s"
          .formatted(stage.times(), Outages.of(healingNanos), load.judge());
    }

    /// @return the time from the restart, or from the damage of a running member, until the cluster is healthy
    private long play(int round, Fault fault, boolean hitsLeader) {
      Node leader = healing.leader();
      List<Node> followers = healing.allExcept(leader);
      Node victim = hitsLeader ? leader : followers.get(stage.random().nextInt(followers.size()));
      if (fault == Fault.RECENT_COPY || fault == Fault.OVERWRITE) {
        backUp(victim, fault);
      }
      load.awaitWrites(WRITES_PER_ROUND);
      load.requireEqualMembers();

      long oldId = victim.id();
      List<Long> otherIds = healing.allExcept(victim).stream().map(Node::id).toList();
      int oldSteps = healing.reports(victim).logged().size();
      boolean wasLeader = victim == healing.leader();
      String role = wasLeader ? "leader" : "follower";
      String state = interrupt(victim, fault);
      System.out.printf("round %d: %s %s, %s: %s%n", round, role, victim.name(), state, fault.description);
      inject(fault, victim);
      long oldSetAside = countSetAside(victim);
      long startNanos = System.nanoTime();
      if (fault.isLive()) {
        victim.resume();
      } else {
        victim.start();
      }
      if (fault == Fault.OVERWRITE && wasLeader) {
        // ADR 17: this copy can go unnoticed, because a new leader knows no earlier acknowledgements.
        healing.awaitHealthy();
      } else {
        healing.awaitReplaced(victim, oldId);
      }
      long tookNanos = System.nanoTime() - startNanos;

      load.requireEqualMembers();
      if (!HealingCluster.voters(victim).containsAll(otherIds)) {
        throw new Finding.Found("no false alarm", "a member without a fault was replaced");
      }
      boolean isReplaced = victim.id() != oldId;
      boolean hadData = fault != Fault.DELETION && fault != Fault.LIVE_DELETION;
      long expectedSetAside = oldSetAside + (isReplaced && hadData ? 1 : 0);
      if (countSetAside(victim) != expectedSetAside) {
        throw new Finding.Found(
            "data is kept", countSetAside(victim) + " directories are set aside, not " + expectedSetAside);
      }
      for (Step step : healing.reports(victim).logged().stream().skip(oldSteps).distinct().toList()) {
        System.out.printf("  %s: %s%n", step.name(), step.why());
      }
      System.out.printf(
          "  %s ID; %d healthy voters after %.1f s, equal hashes%n",
          isReplaced ? "new" : "same", stage.members(), tookNanos / 1e9);
      return tookNanos;
    }

    /// @return the state in which the fault hits the member
    private String interrupt(Node node, Fault fault) {
      if (fault.isLive()) {
        node.pause(); // the file must not change while it is parsed
        return "running";
      }
      if (stage.random().nextBoolean()) {
        node.kill();
        return "killed";
      }
      node.stop();
      return "stopped";
    }

    private void inject(Fault fault, Node node) {
      switch (fault) {
        case DELETION, LIVE_DELETION -> node.deleteData();
        case DATABASE_BYTE, LIVE_DATABASE_BYTE -> ByteFlips.inDatabase(node.data(), stage.random());
        case WAL_BYTE, LIVE_WAL_BYTE -> ByteFlips.inWal(node.data(), stage.random());
        case OVERWRITE -> Commands.run("cp", "-aT", backup(node, fault).toString(), node.data().toString());
        case RECENT_COPY, FIRST_COPY -> copy(backup(node, fault), node.data());
        case SNAPSHOT -> {
          node.deleteData();
          Restores.restore(tool("etcdutl"), snapshot(), node, healing);
        }
      }
    }

    /// The copy of a paused member is consistent, like a snapshot of its volume.
    private static void backUp(Node node, Fault fault) {
      node.pause();
      copy(node.data(), backup(node, fault));
      node.resume();
    }

    private static Path backup(Node node, Fault fault) {
      return node.data().resolveSibling(fault.name().toLowerCase(Locale.ROOT));
    }

    private static void copy(Path from, Path to) {
      Commands.delete(to);
      Commands.run("cp", "-a", from.toString(), to.toString());
    }

    private static long countSetAside(Node node) {
      Path root = node.data().resolve("set-aside");
      try (Stream<Path> entries = Files.exists(root) ? Files.list(root) : Stream.empty()) {
        return entries.filter(entry -> Files.exists(entry.resolve("member/snap/db"))).count();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private String snapshot() {
      return stage.directory().resolve("snapshot.db").toString();
    }

    private Path tool(String name) {
      return Objects.requireNonNullElseGet(stage.tools(), RealPrograms::directory).resolve(name);
    }
  }
}
