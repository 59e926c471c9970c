package dev.kvorum.interop.trial;

import java.io.IOException;
import java.io.UncheckedIOException;

/// Many features under all kinds of clients, for `times` minutes. See [EnduranceRun].
///
/// @param isHealthy whether the run has no faults and no noisy clients, and must log no warning
/// @param javaOptions of the members
record Endurance(boolean isHealthy, String javaOptions) implements Trial {
  @Override
  public String run(Stage stage) {
    try (EnduranceCluster members = new EnduranceCluster(stage)) {
      members.found(javaOptions);
      return new EnduranceRun(stage, members, isHealthy).run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
