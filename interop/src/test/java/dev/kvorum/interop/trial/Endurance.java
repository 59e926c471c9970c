package dev.kvorum.interop.trial;

import dev.kvorum.rig.Network;
import java.io.IOException;

/// Many features under all kinds of clients, for `times` minutes. See [EnduranceRun].
///
/// @param isHealthy whether the run has no faults and no noisy clients, and must log no warning
/// @param javaOptions of the members
record Endurance(boolean isHealthy, String javaOptions) implements Trial {
  @Override
  public String run(Stage stage) throws IOException {
    try (Network network = new Network(EnduranceCluster.VOTERS + 1);
        EnduranceCluster members = new EnduranceCluster(stage, network)) {
      members.found(javaOptions);
      return new EnduranceRun(stage, members, isHealthy).run();
    }
  }
}
