package dev.kvorum.bench.kubernetes;

import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.rig.ProcStat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Counters of the processor time and the disk writes of a cluster and of this process, at one moment.
///
/// @param chargedBytes `write_bytes` of the members, which counts a whole folio of the page cache for a small write
/// @param deviceBytes written to the members' block device by any process; NaN if the file system has no such device
record Usage(long nanos, double memberCpuSeconds, double ownCpuSeconds, double chargedBytes, double deviceBytes) {
  private static final int SECTOR_BYTES = 512;
  private static final int WRITTEN_SECTORS_FIELD = 6;

  static Usage of(MeasuredCluster cluster) throws IOException {
    long charged = cluster.nodes().stream().mapToLong(member -> ProcStat.writtenBytes(member.pid())).sum();
    double own = ProcStat.ownCpuSeconds();
    return new Usage(System.nanoTime(), cluster.cpuSeconds(), own, (double) charged, deviceBytes(cluster.directory()));
  }

  /// The rates between an earlier moment and this one, per second.
  Usage perSecondSince(Usage before) {
    double seconds = (nanos - before.nanos) / 1e9;
    return new Usage(
        nanos - before.nanos,
        (memberCpuSeconds - before.memberCpuSeconds) / seconds,
        (ownCpuSeconds - before.ownCpuSeconds) / seconds,
        (chargedBytes - before.chargedBytes) / seconds,
        (deviceBytes - before.deviceBytes) / seconds);
  }

  private static double deviceBytes(Path directory) throws IOException {
    long device = (Long) Files.getAttribute(directory, "unix:dev");
    long major = (device >> 8) & 0xfff;
    long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
    Path stat = Path.of("/sys/dev/block/" + major + ":" + minor + "/stat");
    if (!Files.exists(stat)) {
      return Double.NaN;
    }
    return Double.parseDouble(Files.readString(stat).strip().split(" +")[WRITTEN_SECTORS_FIELD]) * SECTOR_BYTES;
  }
}
