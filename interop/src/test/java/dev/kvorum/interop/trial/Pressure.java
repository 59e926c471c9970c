package dev.kvorum.interop.trial;

import dev.kvorum.rig.Commands;
import dev.kvorum.rig.RigException;
import dev.kvorum.rig.TlsFiles;
import dev.kvorum.sim.Finding;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Three members with little memory meet stalled clients, large values, a slow follower and a hanging backup store.
/// Each of the consecutive seeds draws a [PressureMix] for one [PressureRun], and prints one line.
///
/// @param hasFullDisk whether the members' temporary files are on a full file system
record Pressure(boolean hasFullDisk) implements Trial {
  private static final int FULL_DISK_BYTES = 1 << 20;

  @Override
  public String run(Stage stage) throws IOException, InterruptedException {
    if (stage.members() != 3) {
      throw new IllegalArgumentException("this trial takes three members");
    }
    TlsFiles certificate = TlsFiles.selfSigned(stage.directory());
    List<Long> failed = new ArrayList<>();
    Path full = hasFullDisk ? mountFullDisk(stage.directory().resolve("full")) : null;
    try {
      for (int i = 0; i < stage.times(); i++) {
        if (!passes(stage, stage.seed() + i, certificate, full)) {
          failed.add(stage.seed() + i);
        }
      }
    } finally {
      if (full != null) {
        Commands.run("umount", full.toString());
      }
    }
    if (!failed.isEmpty()) {
      throw new Finding.Found("pressure", failed.size() + " of " + stage.times() + " seeds have failed: " + failed);
    }
    return "%d seeds: no member ended or ran out of memory, nothing was lost, no step of a client took more than %d s"
        .formatted(stage.times(), WellBehavedClient.STEP_LIMIT.toSeconds());
  }

  private static Path mountFullDisk(Path directory) throws IOException {
    Files.createDirectory(directory);
    Commands.run("mount", "-t", "tmpfs", "-o", "size=" + FULL_DISK_BYTES, "tmpfs", directory.toString());
    Files.write(directory.resolve("filler"), new byte[FULL_DISK_BYTES]);
    return directory;
  }

  private static boolean passes(Stage stage, long seed, TlsFiles certificate, @Nullable Path temporary)
      throws IOException, InterruptedException {
    PressureMix mix = PressureMix.draw(seed, stage.conditions());
    Path directory = stage.directory().resolve("seed-" + seed);
    long begun = System.nanoTime();
    String result;
    boolean isWell = false;
    try (PressureRun run = new PressureRun(mix, directory, certificate, temporary)) {
      try {
        result = run.run(stage.programs(), new SplittableRandom(seed));
        isWell = true;
      } catch (Finding.Found | RigException | Await.Timeout e) {
        result = e.getMessage();
      }
      System.out.printf(
          "seed %d %s in %.0f s, peak %d MiB of %s; %s%n",
          seed, isWell ? "ok" : "FAILED", (System.nanoTime() - begun) / 1e9, run.peakBytes() >> 20, mix, result);
    }
    if (isWell) {
      Commands.delete(directory);
    }
    return isWell;
  }
}
