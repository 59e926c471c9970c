package dev.kvorum.bench.throughput;

import dev.kvorum.bench.grpc.LoadLoop;
import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.ProcStat;
import java.io.IOException;
import java.util.Locale;

/// What one run of one row on one server came to.
///
/// @param perSecond requests answered (or events delivered) per second
/// @param p50Millis median time of one
/// @param cpuPer100k server processor seconds per 100,000
/// @param leaderCpuPer100k of it, what the member took that the clients connect to
/// @param clientCpu share of one processor the clients took, to see when they are what limits
/// @param elseCpu share of one processor that everything else on the machine took: not much, or the run says little
/// @param residentBytes of the server, right after
/// @param errors calls that were answered with an error, warm-up included
/// @param firstError the first of them; empty if none
record Sample(
    double perSecond,
    double p50Millis,
    double p99Millis,
    double p999Millis,
    double cpuPer100k,
    double leaderCpuPer100k,
    double clientCpu,
    double elseCpu,
    long residentBytes,
    long errors,
    String firstError) {
  double residentMegabytes() {
    return residentBytes / 1e6;
  }

  /// Runs the clients of `loop`, which write to `tally`, for that long.
  static Sample measure(MeasuredCluster cluster, LoadLoop loop, Tally tally, int duration) throws IOException {
    double busySeconds = -ProcStat.machineBusySeconds();
    double clientSeconds = -ProcStat.ownCpuSeconds();
    double serverSeconds = -cluster.cpuSeconds();
    double leaderSeconds = -cluster.leader().cpuSeconds();
    long begun = System.nanoTime();
    tally.forgetAnswers();
    loop.run(duration * 1_000_000_000L);
    double seconds = (System.nanoTime() - begun) / 1e9;
    serverSeconds += cluster.cpuSeconds();
    leaderSeconds += cluster.leader().cpuSeconds();
    clientSeconds += ProcStat.ownCpuSeconds();
    busySeconds += ProcStat.machineBusySeconds();
    if (tally.answered() == 0) {
      throw new IOException("nothing was answered in " + duration + " s; " + tally.firstError());
    }
    return new Sample(
        tally.answered() / seconds,
        tally.millisAt(50),
        tally.millisAt(99),
        tally.millisAt(99.9),
        serverSeconds / tally.answered() * 100_000,
        leaderSeconds / tally.answered() * 100_000,
        clientSeconds / seconds,
        Math.max(0, busySeconds - serverSeconds - clientSeconds) / seconds,
        cluster.nodes().stream().mapToLong(Node::residentBytes).sum(),
        tally.refused(),
        tally.firstError());
  }

  @Override
  public String toString() {
    String line =
        String.format(
            Locale.ROOT,
            "%,10.0f/s  p50 %7.3f  p99 %7.3f  p99.9 %7.3f ms  %7.2f CPU-s/100k  %5.0f MB  (clients %.0f %%, others %.0f %% of a CPU)",
            perSecond, p50Millis, p99Millis, p999Millis, cpuPer100k, residentMegabytes(),
            clientCpu * 100, elseCpu * 100);
    return errors == 0 ? line : line + "  " + errors + " ERRORS, first: " + firstError;
  }
}
