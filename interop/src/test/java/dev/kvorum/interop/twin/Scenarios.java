package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Scenario.Severity;
import dev.kvorum.interop.twin.Scenario.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Draws the scenarios of a seed. They come in rounds, in which each [Family] has its fixed places.
final class Scenarios {
  /// Five rounds have each pair of fault and target once.
  private static final int FAULTS_IN_A_ROUND = 8;

  /// Any run of this many consecutive scenarios has each family.
  static final int ROUND = Family.values().length - 1 + FAULTS_IN_A_ROUND;

  static final int PAIRS = Fault.REAL.size() * Target.values().length;

  /// A pair goes through these in turn, so that one of any two of its scenarios is above all thresholds.
  private static final List<Severity> SEVERITIES = List.of(Severity.HIGH, Severity.LOW, Severity.HIGH, Severity.MIDDLE);

  private final long seed;
  private final int number;
  private final Family family;
  /// How many scenarios of the family precede this one.
  private final int turn;
  private final Dice dice;

  private Scenarios(long seed, int number) {
    this.seed = seed;
    this.number = number;
    List<Family> round = new ArrayList<>(List.of(Family.values()));
    round.addAll(Collections.nCopies(FAULTS_IN_A_ROUND - 1, Family.FAULT));
    Collections.shuffle(round, new SplittableRandom(seed));
    family = round.get(number % ROUND);
    turn =
        number / ROUND * Collections.frequency(round, family)
            + Collections.frequency(round.subList(0, number % ROUND), family);
    dice = new Dice(seed, family, turn);
  }

  /// Depends only on its arguments, so that a scenario can be played alone.
  static Scenario draw(long seed, int number) {
    return new Scenarios(seed, number).scenario();
  }

  private Scenario scenario() {
    return switch (family) {
      case FAULT -> anyFault();
      case PLANNED_STOP -> scenario(Fault.STOP, Target.LEADER, dice.inTurn(List.of(Severity.LOW, Severity.MIDDLE)));
      case FAILOVER -> scenario(Fault.CUT, dice.inTurn(List.of(Target.FOLLOWER, Target.LEADER)), Severity.HIGH);
      case BURSTS, LARGE_ANSWERS, WATCHES -> {
        // Half of these faults are kills, after which all clients return at the same moment.
        List<Fault> faults = List.of(Fault.NONE, Fault.NONE, Fault.NONE, Fault.KILL, dice.any(Fault.REAL));
        // etcd can serve all patient requests only through a short fault.
        yield scenario(dice.inTurn(faults), dice.any(List.of(Target.values())), Severity.MIDDLE);
      }
      case IMPATIENT -> {
        Fault fault = dice.inTurn(List.of(Fault.NONE, dice.any(Fault.REAL), dice.any(Fault.REAL)));
        // The high severity of a snapshot takes too long.
        Severity severity = fault == Fault.SNAPSHOT ? Severity.MIDDLE : Severity.HIGH;
        yield scenario(fault, dice.any(List.of(Target.values())), severity);
      }
      default -> scenario(Fault.NONE, Target.ALL, Severity.LOW);
    };
  }

  private Scenario anyFault() {
    List<Integer> pairs = new ArrayList<>(IntStream.range(0, PAIRS).boxed().toList());
    Collections.shuffle(pairs, new SplittableRandom(seed));
    int pair = pairs.get(turn % PAIRS);
    return scenario(
        Fault.REAL.get(pair / Target.values().length),
        Target.values()[pair % Target.values().length],
        SEVERITIES.get((turn % PAIRS + turn / PAIRS) % SEVERITIES.size()));
  }

  private Scenario scenario(Fault fault, Target target, Severity severity) {
    List<Integer> members = fault == Fault.NONE ? List.of() : target.members(dice);
    Setting setting =
        new Setting(
            dice.inTurn(routes()),
            members.isEmpty() ? dice.any(List.of(0, 2)) : members.getLast(),
            dice.inTurn(memoryMebibytes()),
            Duration.ofMillis(dice.inTurn(syncMillis())),
            Duration.ofMillis(dice.inTurn(electionMillis())));
    Load load = dice.inTurn(loads());
    Pressure pressure = family.hasPressure() ? new Pressures(dice, setting).draw(family) : null;
    return new Scenario(seed, number, family, fault, target, members, severity, load, setting, pressure);
  }

  private List<Route> routes() {
    return switch (family) {
      case FAILOVER -> List.of(Route.BALANCER);
      case PROXIED_WRITES -> List.of(Route.HAPROXY, Route.GO_PROXY);
      case PROXIED_ANSWERS, PROXIED_WATCHES -> List.of(Route.GRPC_PROXY);
      case WRITES_ON_SLOW_DISKS -> List.of(Route.DIRECT);
      default -> {
        List<Route> routes = new ArrayList<>(List.of(Route.values()));
        routes.addAll(Collections.nCopies(routes.size() - 2, Route.DIRECT)); // half of all
        yield routes;
      }
    };
  }

  private List<Integer> memoryMebibytes() {
    return switch (family) {
      // With more memory, two processors cannot fill a noticeable part of it in time.
      case PROXIED_WATCHES -> List.of(256);
      case SLOW_WATCHERS, PROXIED_WRITES, PROXIED_ANSWERS -> List.of(256, 512, 1_024);
      // With less memory, etcd cannot take a burst that needs many syncs.
      case WRITES_ON_SLOW_DISKS -> List.of(1_024, 1_024, 4_096, Setting.NO_LIMIT);
      default -> List.of(256, 512, 1_024, 4_096, Setting.NO_LIMIT);
    };
  }

  private List<Integer> syncMillis() {
    if (family == Family.WRITES_ON_SLOW_DISKS) {
      return List.of(100, 200);
    }
    return family.hasPressure() ? List.of(0, 0, 10) : List.of(0, 0, 10, 50);
  }

  private List<Integer> electionMillis() {
    if (family == Family.FAILOVER) {
      return List.of(500, 1_000); // the cut must last for many timeouts
    }
    // A crowd takes all processors, so a short timeout would cause elections by chance.
    return family.hasPressure() ? List.of(1_000, 1_000, 2_500) : List.of(500, 1_000, 1_000, 2_500);
  }

  private List<Load> loads() {
    if (family == Family.FAILOVER) {
      return List.of(Load.LATE);
    }
    return family.hasPressure() ? List.of(Load.STEADY) : List.of(Load.values());
  }
}
