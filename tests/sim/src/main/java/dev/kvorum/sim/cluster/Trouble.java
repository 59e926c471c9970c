package dev.kvorum.sim.cluster;

import dev.kvorum.sim.net.Weather;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.sim.world.SimHost;
import dev.kvorum.simdisk.Fault;
import dev.kvorum.simdisk.OperationKind;
import dev.kvorum.simdisk.Survival;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// What goes wrong in act one, one thing after another.
public final class Trouble {
  /// Longer than a healthy cluster is ever without a sign of life.
  private static final long STALL_NANOS_MIN = 3_000_000_000L;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private int happened;
  private @Nullable Node late;

  public Trouble(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    cluster.onLeading(this::unseatSoon);
  }

  public int happened() {
    return happened;
  }

  /// The member that hears of everything late; null while there is none.
  public @Nullable Node late() {
    return late;
  }

  public void begin() {
    if (cluster.scenario().troubleEveryNanos() > 0) {
      next();
      if (cluster.scenario().extras().leavesBehind()) {
        keepLeavingBehind();
      }
      if (cluster.scenario().extras().strikes()) {
        strikeFirstStarts();
        keepStriking();
      }
      if (cluster.scenario().extras().hearsLate()) {
        hearLate();
      }
      if (cluster.scenario().extras().silentCrashes()) {
        keepCrashingSilently();
      }
    }
  }

  private void next() {
    long every = cluster.scenario().troubleEveryNanos();
    scheduler.after(
        every / 2 + random.nextLong(every),
        () -> {
          if (!cluster.isHealing()) {
            happen();
            next();
          }
        });
  }

  /// Injects one fault.
  void happen() {
    happened++;
    List<Node> nodes = cluster.members();
    if (nodes.isEmpty()) {
      return;
    }
    Node node = nodes.get(random.nextInt(nodes.size()));
    Node leader = cluster.leader();
    if (leader != null && random.nextInt(3) == 0) {
      node = leader;
    }
    if (cluster.damage().concerns(node)) {
      return; // one thing after another
    }
    if (isExtra(node, leader)) {
      return;
    }
    switch (random.nextInt(24)) {
      case 0 -> {
        node.kill();
        comeBack(node);
      }
      case 1 -> {
        strike(node, Strike.Place.ANYTHING, random.nextInt(1 << random.nextInt(9)), false);
      }
      case 2, 3 -> {
        node.losePower(survival());
        comeBack(node);
      }
      case 4, 5, 6 -> {
        node.losePowerAfter(random.nextInt(1 << random.nextInt(9)));
        comeBack(node);
      }
      case 7 -> terminate(node);
      case 8 -> {
        if (random.nextInt(4) == 0) {
          cluster.stall(STALL_NANOS_MIN + random.nextLong(3 * STALL_NANOS_MIN));
        } else {
          pause(node);
        }
      }
      case 9, 10 -> starve(node);
      case 11 -> node.clock().jump(random.nextLong(200_000) - 100_000);
      case 12, 13, 14 -> cut(node, nodes);
      case 15 -> cluster.network().weather(Weather.draw(random));
      case 16, 17 -> spoil(node);
      case 18 -> powerOutage(nodes);
      case 19, 20 -> hangAlone(leader != null && random.nextInt(4) > 0 ? leader : node);
      case 21, 22 -> slow(nodes.get(random.nextInt(nodes.size())));
      default -> cluster.network().heal();
    }
  }

  /// What is in some stories only. @return whether it was its turn, and has happened
  private boolean isExtra(Node node, @Nullable Node leader) {
    Scenario.Extras extras = cluster.scenario().extras();
    if ((extras.rots() || extras.losesFiles()) && random.nextInt(8) == 0) {
      damage(node);
      return true;
    }
    SimHost leading = leader == null ? null : leader.host();
    if (extras.pausesLeaders() && leading != null && random.nextInt(4) == 0) {
      leading.pause(1_000_000_000L + random.nextLong(8_000_000_000L));
      return true;
    }
    return false;
  }

  /// Whoever has begun to lead is alone until another does, or paused, perhaps: what he has kept of an earlier time as a
  /// leader must not count then.
  private void unseatSoon(Node leader) {
    SimHost host = leader.host();
    if (cluster.scenario().extras().pausesLeaders() && host != null && random.nextInt(2) == 0) {
      long nanos = 1_000_000_000L + random.nextLong(3_000_000_000L);
      boolean alone = random.nextInt(4) > 0;
      scheduler.after(
          random.nextLong(1L << 24 + random.nextInt(7)),
          () -> {
            if (alone) {
              isolate(leader, nanos);
            } else if (!cluster.isHealing()) {
              happened++;
              host.pause(nanos);
            }
          });
    }
  }

  /// Somebody hears nothing while the others go on without what he lacks, one after another.
  private void keepLeavingBehind() {
    scheduler.after(
        200_000_000L + random.nextLong(1_500_000_000L),
        () -> {
          if (!cluster.isHealing()) {
            leaveBehind(anyMember());
          }
        });
  }

  private void leaveBehind(Node node) {
    long aloneNanos = 300_000_000L + random.nextLong(3_000_000_000L);
    long untilAloneNanos = 0;
    SimHost host = node.host();
    if (host != null && random.nextInt(3) == 0) { // the database comes with what he has still to apply
      untilAloneNanos = random.nextLong(1_000_000_000L);
      host.starve("apply", untilAloneNanos + aloneNanos + random.nextLong(4_000_000_000L));
    }
    scheduler.after(untilAloneNanos, () -> isolate(node, aloneNanos, () -> bringUpToDate(node)));
  }

  /// His power may fail meanwhile, or he is killed once he has what he needs.
  private void bringUpToDate(Node node) {
    if (cluster.scenario().extras().strikes() && random.nextBoolean()) {
      strike(node, Strike.Place.RECEIPT_WRITTEN, 0, false);
    } else if (random.nextInt(3) == 0 && !cluster.isHealing() && !cluster.damage().concerns(node)) {
      node.losePowerAfter(random.nextInt(100));
      comeBack(node);
    }
    keepLeavingBehind();
  }

  /// One member after another crashes behind a relay that keeps its connections open. A member that is being sent a
  /// database may be among them.
  private void keepCrashingSilently() {
    scheduler.after(
        500_000_000L + random.nextLong(5_000_000_000L),
        () -> {
          if (!cluster.isHealing()) {
            crashSilently(anyMember());
            keepCrashingSilently();
          }
        });
  }

  private void crashSilently(Node node) {
    if (cluster.damage().concerns(node)) {
      return;
    }
    happened++;
    cluster.network().silence(node.address());
    if (random.nextInt(3) == 0) {
      cluster.network().silenceNextDatabase(node.address());
    }
    node.kill();
    comeBack(node);
    scheduler.after(100_000_000L << random.nextInt(7), () -> cluster.network().rejoin(node.address()));
  }

  private Node anyMember() {
    List<Node> nodes = cluster.members();
    Node leader = cluster.leader();
    return leader != null && random.nextInt(4) == 0 ? leader : nodes.get(random.nextInt(nodes.size()));
  }

  /// Nobody hears `node`, nor does he hear anybody, for so long.
  public void isolate(Node node, long nanos) {
    isolate(node, nanos, () -> {});
  }

  private void isolate(Node node, long nanos, Runnable then) {
    if (cluster.isHealing()) {
      return;
    }
    happened++;
    cluster.isolate(node);
    scheduler.after(
        nanos,
        () -> {
          cluster.network().rejoin(node.address());
          then.run();
        });
  }

  /// He is alone, and his log hangs on what he goes on to take. Once the others are back with what took its place, he
  /// hears of that and of his log's end in one breath, perhaps.
  private void hangAlone(Node node) {
    SimHost host = node.host();
    if (host == null) {
      return;
    }
    long aloneNanos = 1_000_000_000L + random.nextLong(4_000_000_000L);
    node.hangLog(aloneNanos + random.nextLong(1_000_000_000L));
    isolate(node, aloneNanos, () -> dawdle(host, 10));
  }

  /// He hears of everything late, and sees to it later still, perhaps.
  private void slow(Node node) {
    long forNanos = 500_000_000L << random.nextInt(5);
    cluster.network().slow(node.address(), 250_000_000L << random.nextInt(4));
    SimHost host = node.host();
    if (host != null && random.nextInt(3) > 0) {
      host.starve("apply", forNanos);
    }
    scheduler.after(forNanos, () -> cluster.network().rejoin(node.address()));
  }

  /// Somebody hears of everything late for a while, is paused, and has it all at once then: answers to what he asked
  /// before, and what clients have asked since. What he applies comes later still. One after another.
  private void hearLate() {
    scheduler.after(
        random.nextLong(2_000_000_000L),
        () -> {
          if (!cluster.isHealing()) {
            happened++;
            Node node = anyMember();
            late = node;
            cluster.network().slow(node.address(), 250_000_000L << random.nextInt(3));
            scheduler.after(2_000_000_000L + random.nextLong(4_000_000_000L), () -> hearAllAtOnce(node));
          }
        });
  }

  private void hearAllAtOnce(Node node) {
    long nanos = 500_000_000L + random.nextLong(2_500_000_000L);
    SimHost host = node.host();
    if (host != null && !cluster.isHealing()) {
      host.pause(nanos);
      host.starve("apply", nanos + random.nextLong(1_000_000_000L));
    }
    scheduler.after(
        nanos,
        () -> {
          cluster.network().rejoin(node.address());
          late = null;
          hearLate();
        });
  }

  private void dawdle(SimHost host, int times) {
    host.starve("raft", random.nextLong(200_000_000));
    if (times > 0 && !cluster.isHealing()) {
      scheduler.after(200_000_000, () -> dawdle(host, times - 1));
    }
  }

  private void strikeFirstStarts() {
    for (Node node : cluster.members()) {
      if (random.nextInt(3) == 0) {
        strike(node, Strike.Place.ANYTHING, random.nextInt(1 << random.nextInt(7)), random.nextBoolean());
      }
    }
  }

  /// Somebody is struck where it hurts, and again once he is back, one after another.
  private void keepStriking() {
    scheduler.after(
        100_000_000L + random.nextLong(1_000_000_000L),
        () -> {
          if (!cluster.isHealing()) {
            Node node = anyMember();
            if (!cluster.damage().concerns(node)) {
              happened++;
              strikeSomewhere(node);
            }
            keepStriking();
          }
        });
  }

  private void strikeSomewhere(Node node) {
    Strike.Place[] places = Strike.Place.values();
    strike(node, places[random.nextInt(places.length)], random.nextInt(1 << random.nextInt(4)), random.nextBoolean());
  }

  /// @param power whether the machine's power fails with it
  private void strike(Node node, Strike.Place place, int behind, boolean power) {
    SimHost process = node.host();
    if (process == null) {
      return;
    }
    Runnable blow =
        () -> {
          comeBack(node);
          if (power) {
            node.disk().losePower();
          }
          process.kill((power ? "power fails at " : "killed at ") + place);
        };
    node.await(new Strike(place, behind, blow));
  }

  /// The machine goes off, and its files are no longer what they were.
  private void damage(Node node) {
    if (node.isDiskSpoilt() || !node.wasEverReady()) {
      return; // there may be nothing yet that could be damaged
    }
    if (random.nextBoolean()) {
      node.kill();
    } else {
      node.losePower(survival());
    }
    if (node.disk().isOff()) {
      node.powerBack(survival());
    }
    node.disk().losePowerAt(Long.MAX_VALUE);
    cluster.damage().befall(node);
  }

  private Survival survival() {
    Survival[] all = Survival.values();
    Survival drawn = all[random.nextInt(all.length)];
    // sectors torn inside are not what etcd's log can stand: it trusts a sector to be written wholly or not at all
    return drawn == Survival.RANDOM_TORN ? Survival.RANDOM : drawn;
  }

  private void terminate(Node node) {
    if (node.phase() == Node.Phase.UP) {
      node.terminate(() -> comeBack(node));
    } else {
      comeBack(node);
    }
  }

  private void comeBack(Node node) {
    long delay = 1_000_000L << random.nextInt(14);
    scheduler.after(delay, () -> {
      if (!cluster.isHealing()) {
        bringBack(node);
      }
    });
  }

  private void bringBack(Node node) {
    if (node.isDiskSpoilt()) {
      return; // once it is repaired
    }
    if (node.disk().isOff()) {
      node.powerBack(survival());
    }
    node.start();
    if (cluster.scenario().extras().strikes() && random.nextBoolean()) {
      // what a killed process left in the kernel's memory goes while the next acts upon it
      strike(node, Strike.Place.SNAPSHOT_NAMED, random.nextInt(3), true);
    } else if (random.nextInt(4) == 0) {
      node.losePowerAfter(random.nextInt(100)); // before what the start has found is looked after
      comeBack(node);
    }
  }

  private void pause(Node node) {
    SimHost host = node.host();
    if (host != null) {
      host.pause(10_000_000L << random.nextInt(11));
    }
  }

  private void starve(Node node) {
    SimHost host = node.host();
    if (host != null) {
      host.starve(10_000_000L << random.nextInt(10));
    }
  }

  private void cut(Node node, List<Node> nodes) {
    List<Long> some = new ArrayList<>();
    List<Long> others = new ArrayList<>();
    switch (random.nextInt(3)) {
      case 0 -> { // one is alone
        some.add(node.address());
        nodes.stream().map(Node::address).filter(at -> at != node.address()).forEach(others::add);
        cluster.network().partition(some, others);
      }
      case 1 -> { // two sides
        nodes.forEach(each -> (random.nextBoolean() ? some : others).add(each.address()));
        cluster.network().partition(some, others);
      }
      default -> { // one way
        Node other = nodes.get(random.nextInt(nodes.size()));
        cluster.network().cut(node.address(), other.address());
      }
    }
    if (random.nextInt(4) > 0) {
      scheduler.after(100_000_000L << random.nextInt(8), cluster.network()::heal);
    }
  }

  /// The disk fails, as disks do: the member must stop, and acknowledge nothing that is not safe.
  private void spoil(Node node) {
    if (!cluster.scenario().diskFaults() || node.isDiskSpoilt()) {
      return;
    }
    node.spoilDisk();
    OperationKind[] kinds = {
      OperationKind.SYNC, OperationKind.WRITE, OperationKind.CREATE, OperationKind.RENAME, OperationKind.SYNC_DIRECTORY,
      OperationKind.ALLOCATE
    };
    OperationKind kind = kinds[random.nextInt(kinds.length)];
    int how = random.nextInt(3);
    scheduler.trace().event(scheduler.now(), node.name(), "has a bad disk", how, kind.ordinal());
    switch (how) {
      case 0 -> node.disk().capacityBytes(node.disk().usedBytes() + random.nextInt(1 << 20));
      case 1 -> node.disk().faults(dev.kvorum.simdisk.Faults.all(kind, Fault.IO_ERROR));
      default -> {
        long at = node.disk().operations() + random.nextInt(200);
        node.disk().faults(dev.kvorum.simdisk.Faults.at(at, random.nextBoolean() ? Fault.IO_ERROR : Fault.NO_SPACE));
      }
    }
    scheduler.after(100_000_000L << random.nextInt(7), () -> repair(node));
  }

  /// What a disk that failed to sync may have kept is not to be trusted: the machine goes off and on again.
  void repair(Node node) {
    if (node.isDiskSpoilt() && !cluster.isHealing()) {
      node.repairDisk();
      node.losePower(survival());
      comeBack(node);
    }
  }

  private void powerOutage(List<Node> nodes) {
    for (Node node : nodes) {
      if (!cluster.damage().concerns(node)) {
        node.losePower(survival());
        comeBack(node);
      }
    }
  }
}
