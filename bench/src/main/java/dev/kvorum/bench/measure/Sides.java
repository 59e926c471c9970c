package dev.kvorum.bench.measure;

import dev.kvorum.rig.Conditions;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The servers to measure, and where they run.
///
/// @param root the repository
/// @param measured ours first
/// @param dataDir for their data, on a real disk
public record Sides(Path root, List<Side> measured, Path dataDir, Conditions conditions) {
  static final String OURS = "ours";
  static final String OTHER = "other";

  /// @param label for output
  public record Side(String label, Path binary) {
    public boolean isOurs() {
      return label.equals(OURS);
    }
  }

  /// The programs are checked before any server is started, because a side's turn may be minutes away.
  public static Sides parse(Path root, Arguments arguments) {
    List<String> only = arguments.choices("--only", OURS + "," + OTHER);
    List<Side> measured = new ArrayList<>();
    if (only.contains(OURS)) {
      measured.add(new Side(OURS, arguments.program("--ours", root.resolve("bin/etcd"))));
    }
    Path other = only.contains(OTHER) ? arguments.program("--against") : null;
    if (other != null) {
      measured.add(new Side(OTHER, other));
    }
    if (measured.isEmpty()) {
      throw new IllegalArgumentException("--only other needs --against PATH");
    }
    List.of("--ours", "--against").forEach(arguments::texts); // the side that --only leaves out
    Path dataDir = arguments.path("--data-dir", root.resolve("bench/target/data"));
    return new Sides(root, measured, dataDir, Conditions.parse(arguments));
  }

  public Sides requireOnlyOurs(String command) {
    if (!measured.stream().allMatch(Side::isOurs)) {
      throw new IllegalArgumentException(command + " measures only Kvorum, and takes no --against");
    }
    return this;
  }

  /// Both sides for each round, in alternating order.
  public List<Side> turns(int rounds) {
    List<Side> turns = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      turns.addAll(round % 2 == 0 ? measured : measured.reversed());
    }
    return turns;
  }

  /// A cluster of the first side, which has not been started.
  public MeasuredCluster cluster(String label, int members) throws IOException {
    return cluster(new Side(label, measured.getFirst().binary()), members);
  }

  public MeasuredCluster cluster(Side side, int members) throws IOException {
    String type = Files.getFileStore(Files.createDirectories(dataDir)).type();
    if (type.equals("tmpfs") || type.equals("ramfs")) {
      throw new IOException(dataDir + " is in memory (" + type + "): give a --data-dir on a disk");
    }
    return new MeasuredCluster(side, Files.createTempDirectory(dataDir, side.label() + "-"), conditions, members);
  }
}
