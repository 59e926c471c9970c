package dev.kvorum.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A [CpuClock] for all members of a cluster, without their JIT compilers.
final class ClusterCpuClock {
  private final List<CpuClock> clocks = new ArrayList<>();

  ClusterCpuClock(Cluster cluster) throws IOException {
    for (ServerProcess member : cluster.members()) {
      clocks.add(new CpuClock(member.pid()));
    }
  }

  double microsPer(long requests) throws IOException {
    double millis = 0;
    for (CpuClock clock : clocks) {
      millis += clock.millisWithoutCompilers();
    }
    return millis * 1e3 / requests;
  }
}
