package dev.kvorum.bench.recovery;

import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A `file://` backup and its key file. Its progress is read from the names of the objects, because a request for the
/// metrics would cost a member CPU time.
final class BackupDirectory {
  private static final Pattern NAME = Pattern.compile("\\d+-r(\\d+)-.*\\.(log|snapshot)");
  private static final Duration UPLOAD_LIMIT = Duration.ofMinutes(10);

  private final Path objects;
  private final Path keyFile;
  private final Backup options;

  BackupDirectory(Path parent, Backup options) throws IOException {
    this.objects = Files.createDirectories(parent.resolve("backup"));
    this.keyFile = parent.resolve("backup.key");
    this.options = options;
    if (options.isEncrypted() && !Files.exists(keyFile)) {
      byte[] key = new byte[32];
      new SecureRandom().nextBytes(key);
      Files.writeString(keyFile, HexFormat.of().formatHex(key));
    }
  }

  /// Starts or restarts the cluster with this backup, and waits for the first snapshot.
  void start(MeasuredCluster cluster) {
    cluster.addFlags("--backup-url=file://" + objects, "--backup-key-file=" + keyArgument());
    cluster.stop();
    cluster.start();
    await("snapshot", 0, cluster);
  }

  private String keyArgument() {
    return options.isEncrypted() ? keyFile.toString() : "";
  }

  void awaitLog(long revision, MeasuredCluster cluster) {
    await("log", revision, cluster);
  }

  private void await(String kind, long revision, MeasuredCluster cluster) {
    Await.slowly(
        () -> "the " + kind + " reaches the backup",
        UPLOAD_LIMIT,
        () -> {
          cluster.nodes().forEach(Node::requireNotEnded);
          return !find(objects, kind, revision).isEmpty();
        });
  }

  /// A gap would leave entries out of the measurement.
  static void requireNoGap(MeasuredCluster cluster) throws IOException {
    for (Node member : cluster.nodes()) {
      if (member.metric("kvorum_backup_gaps_total") > 0) {
        throw new IOException("the backup has a gap:\n" + member.logTail());
      }
    }
  }

  /// @param kind `log` or `snapshot`
  List<Path> objects(String kind) throws IOException {
    return find(objects, kind, 0);
  }

  /// `Files.walk` would fail when a member renames an upload.
  private static List<Path> find(Path directory, String kind, long revisionMin) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> children = Files.list(directory)) {
      for (Path child : children.toList()) {
        Matcher name = NAME.matcher(child.getFileName().toString());
        if (Files.isDirectory(child)) {
          found.addAll(find(child, kind, revisionMin));
        } else if (name.matches() && name.group(2).equals(kind) && Long.parseLong(name.group(1)) >= revisionMin) {
          found.add(child);
        }
      }
    }
    return found;
  }

  /// The arguments of `etcdutl` that restore the latest moment for a server that has not been started.
  List<String> restoreArguments(MeasuredCluster target) {
    return Stream.concat(
            Stream.of("backup", "restore", "file://" + objects, "--key-file=" + keyArgument()),
            target.restoreFlags(target.leader()).stream())
        .toList();
  }
}
