package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What happens to both twins. Member 0 leads when the fault begins.
///
/// @param members those that the fault hits
/// @param pressure a further load, from the beginning of the fault on
record Scenario(
    long seed,
    int number,
    Fault fault,
    Target target,
    List<Integer> members,
    Severity severity,
    Load load,
    int memoryMebibytes,
    @Nullable Pressure pressure) {
  /// Any run of this many consecutive scenarios has each pair of fault and target once.
  static final int PAIRS = Fault.REAL.size() * Target.values().length;

  /// A pair goes through these in turn, so that one of any two of its scenarios is above all thresholds.
  private static final List<Severity> SEVERITIES = List.of(Severity.HIGH, Severity.LOW, Severity.HIGH, Severity.MIDDLE);

  enum Target {
    FOLLOWER,
    LEADER,
    MAJORITY,
    ALL;

    List<Integer> members(SplittableRandom random) {
      return switch (this) {
        case FOLLOWER -> List.of(2);
        case LEADER -> List.of(0);
        case MAJORITY -> List.of(random.nextInt(2), 2);
        case ALL -> List.of(0, 1, 2);
      };
    }
  }

  /// How long or how strong a fault is. [Fault] has the amounts.
  enum Severity {
    LOW,
    MIDDLE,
    HIGH
  }

  /// Depends only on its arguments, so that a scenario can be played alone.
  static Scenario draw(long seed, int number) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Integer> pairs = new ArrayList<>(IntStream.range(0, PAIRS).boxed().toList());
    Collections.shuffle(pairs, random);
    int pair = pairs.get(number % PAIRS);
    Fault fault = Fault.REAL.get(pair / Target.values().length);
    Target target = Target.values()[pair % Target.values().length];
    Severity severity = SEVERITIES.get((number % PAIRS + number / PAIRS) % SEVERITIES.size());

    SplittableRandom own = new SplittableRandom(random.nextLong() + number);
    List<Integer> members = target.members(own);
    Load load = Load.values()[own.nextInt(Load.values().length)];
    return new Scenario(seed, number, fault, target, members, severity, load, 256 << own.nextInt(3), null);
  }

  @Override
  public String toString() {
    List<String> names = members.stream().map(member -> "m" + member).toList();
    String harm =
        "%s of %s %s, %s (%d ms)"
            .formatted(word(fault), word(target), names, word(severity), fault.amount(severity).toMillis());
    String line =
        "scenario %d: %s, %s, %d MiB"
            .formatted(number, fault == Fault.NONE ? "no fault" : harm, word(load), memoryMebibytes);
    return pressure == null ? line : line + "\n  " + pressure;
  }
}
