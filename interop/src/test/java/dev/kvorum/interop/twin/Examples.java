package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Scenario.Severity;
import dev.kvorum.interop.twin.Scenario.Target;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Scenarios for the tests of the trial itself.
final class Examples {
  static final Setting PLAIN = new Setting(Route.DIRECT, 0, 512, Duration.ZERO, Duration.ofSeconds(1));

  private Examples() {}

  static Scenario of(Fault fault, Target target, Integer... members) {
    return new Scenario(0, 0, Family.FAULT, fault, target, List.of(members), Severity.HIGH, Load.STEADY, PLAIN, null);
  }

  static Scenario healthy(Setting setting, @Nullable Pressure pressure) {
    return new Scenario(
        0, 0, Family.BURSTS, Fault.NONE, Target.ALL, List.of(), Severity.LOW, Load.STEADY, setting, pressure);
  }
}
