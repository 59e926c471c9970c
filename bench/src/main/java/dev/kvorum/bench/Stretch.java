package dev.kvorum.bench;

import dev.kvorum.rig.ProcStat;
import java.io.IOException;

/// A measured period of a run, from its construction to [#end]: the clients' results and the processor use.
final class Stretch {
  private final Server server;
  private final Meter meter;
  private final double machineBusy = ProcStat.machineBusySeconds();
  private final double serverCpu;
  private final double leaderCpu;
  private final double clientCpu = clientCpuSeconds();
  private final long begun = System.nanoTime();

  Stretch(Server server, Meter meter) throws IOException {
    this.server = server;
    this.meter = meter;
    this.serverCpu = server.cpuSeconds();
    this.leaderCpu = server.leaderCpuSeconds();
    meter.start();
  }

  private static double clientCpuSeconds() throws IOException {
    return ProcStat.cpuSeconds(ProcessHandle.current().pid());
  }

  /// The meter keeps running; the caller must stop it.
  Sample end() throws IOException {
    double seconds = (System.nanoTime() - begun) / 1e9;
    double serverSeconds = server.cpuSeconds() - serverCpu;
    double leaderSeconds = server.leaderCpuSeconds() - leaderCpu;
    double clientSeconds = clientCpuSeconds() - clientCpu;
    double busySeconds = ProcStat.machineBusySeconds() - machineBusy;
    if (meter.count() == 0) {
      throw new IOException("nothing was answered in " + Math.round(seconds) + " s; " + meter.firstError());
    }
    return new Sample(
        meter.count() / seconds,
        meter.millisAt(50),
        meter.millisAt(99),
        meter.millisAt(99.9),
        serverSeconds / meter.count() * 100_000,
        leaderSeconds / meter.count() * 100_000,
        clientSeconds / seconds,
        Math.max(0, busySeconds - serverSeconds - clientSeconds) / seconds,
        server.residentBytes(),
        meter.errors(),
        meter.firstError());
  }
}
