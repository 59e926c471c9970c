package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What happens to both twins. Member 0 leads when the fault begins. [Scenarios] draws it.
///
/// @param members those that the fault hits
/// @param pressure a further load, from the beginning of the fault on
record Scenario(
    long seed,
    int number,
    Family family,
    Fault fault,
    Target target,
    List<Integer> members,
    Severity severity,
    Load load,
    Setting setting,
    @Nullable Pressure pressure) {

  enum Target {
    FOLLOWER,
    LEADER,
    MAJORITY,
    ALL;

    List<Integer> members(Dice dice) {
      return switch (this) {
        case FOLLOWER -> List.of(2);
        case LEADER -> List.of(0);
        case MAJORITY -> List.of(dice.flip() ? 0 : 1, 2);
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

  @Override
  public String toString() {
    List<String> names = members.stream().map(member -> "m" + member).toList();
    String harm =
        "%s of %s %s, %s (%d ms)"
            .formatted(word(fault), word(target), names, word(severity), fault.amount(severity).toMillis());
    String lines =
        "scenario %d, %s: %s, %s\n  %s"
            .formatted(number, word(family), fault == Fault.NONE ? "no fault" : harm, word(load), setting);
    return pressure == null ? lines : lines + "\n  " + pressure;
  }
}
