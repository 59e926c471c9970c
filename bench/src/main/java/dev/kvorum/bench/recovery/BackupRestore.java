package dev.kvorum.bench.recovery;

import dev.kvorum.bench.load.KeyScan;
import dev.kvorum.bench.load.Keys;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.load.Values;
import dev.kvorum.bench.measure.Ceiling;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/// Measures `etcdutl backup restore` of a large snapshot and a long log, under a memory limit.
record BackupRestore(Backup options) {
  private static final int TARGET_SECONDS = 60;
  private static final long TARGET_BYTES = 512L << 20;
  private static final int SNAPSHOT_VALUE_BYTES = 1_024;

  /// @return whether the restore has met both targets
  boolean run() throws IOException, InterruptedException {
    try (MeasuredCluster restored = options.sides().cluster("restored", 1)) {
      Path directory = options.keep() == null ? restored.directory() : options.keep().resolve(name());
      Path summary = directory.resolve("summary");
      BackupDirectory backup = new BackupDirectory(directory, options);
      if (!Files.exists(summary)) {
        if (!backup.objects("log").isEmpty() || !backup.objects("snapshot").isEmpty()) {
          throw new IOException(directory + " holds an unfinished backup; delete it");
        }
        Files.writeString(summary, fill(backup));
      }
      System.out.printf(
          "  %s: stored as %,.0f MB of snapshot and %,.0f MB of log%n",
          name(), megabytes(backup.objects("snapshot")), megabytes(backup.objects("log")));
      ToolRun run = restore(backup, restored);
      restored.start();
      String found = KeyScan.summary(restored.endpoint());
      if (!found.equals(Files.readString(summary))) {
        throw new IOException("the restore has " + found + ", but the cluster had " + Files.readString(summary));
      }
      boolean isMet = run.seconds() <= TARGET_SECONDS && run.anonymousPeakBytes() <= TARGET_BYTES;
      System.out.printf(
          "restored %s in %.1f s and %d MiB of anonymous memory; target %d s and %d MiB: %s%n",
          found, run.seconds(), run.anonymousPeakBytes() >> 20, TARGET_SECONDS, TARGET_BYTES >> 20,
          isMet ? "met" : "MISSED");
      return isMet;
    }
  }

  /// A kept backup is reused only with the options that made it.
  private String name() {
    return "%dMB-%dx%dB-%s%s"
        .formatted(
            options.megabytes(), options.entries(), options.valueBytes(), options.values().getFirst(),
            options.isEncrypted() ? "-encrypted" : "");
  }

  /// @return the [KeyScan#summary] at the end of the backup
  private String fill(BackupDirectory backup) throws IOException, InterruptedException {
    Values values = options.values().getFirst();
    try (MeasuredCluster source = options.sides().cluster("source", 1)) {
      source.start();
      int keys =
          LeaderPuts.fill(source, Template.put(Keys.REGISTRY, SNAPSHOT_VALUE_BYTES, values), options.megabytes());
      System.out.printf("  a database of %,.0f MB%n", source.leader().requireStatus().getDbSizeInUse() / 1e6);
      backup.start(source);
      SplittableRandom random = new SplittableRandom(4);
      LeaderPuts.burst(source, options.put(values), options.entries(), _ -> random.nextInt(keys));
      backup.awaitLog(source.revision(), source);
      BackupDirectory.requireNoGap(source);
      String summary = KeyScan.summary(source.endpoint());
      source.kill();
      if (backup.objects("snapshot").size() != 1) {
        throw new IOException("the backup has a second snapshot, so a restore would skip entries");
      }
      return summary;
    }
  }

  private ToolRun restore(BackupDirectory backup, MeasuredCluster target) throws IOException, InterruptedException {
    ToolRun.of(options.etcdutl(), List.of("version"), target.directory(), null); // a checkout builds on first use
    try (Ceiling ceiling = Ceiling.of(TARGET_BYTES, "restore")) {
      Runtime.getRuntime().addShutdownHook(new Thread(ceiling::close));
      System.out.println("  " + (ceiling.isEnforced() ? ceiling.description() : "no cgroup, only -XX:MaxRAM"));
      return ToolRun.of(options.etcdutl(), backup.restoreArguments(target), target.directory(), ceiling);
    }
  }

  private static double megabytes(List<Path> files) {
    return files.stream().mapToLong(file -> file.toFile().length()).sum() / 1e6;
  }
}
