package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A copy of a backup in `src/test/resources/backup-v1`. Every later release must read those files, so never change
/// them. A member wrote them for these requests:
///
/// ```text
/// snapshot
/// 2  put greeting hello
/// 3  put app/a 1
/// 4  lease 7 with a TTL of 3600 s; put session s --lease 7
///    user reader with the role app; snapshot
/// 5  put app/b 2
/// 6  del app/ --prefix
/// 7  compact 3; put greeting bye
/// ```
///
/// @param keyFile empty for the plain sample
record SampleBackup(Path root, String keyFile) {
  static final Path ORIGINALS = Path.of("src/test/resources/backup-v1");
  static final long LAST_REVISION = 7;

  /// What that member answered to HashKV, by revision.
  static final Map<Long, Long> HASHES =
      Map.of(2L, 553681342L, 3L, 3323132195L, 4L, 3523257258L, 5L, 3922289394L, 6L, 951832468L, 7L, 1084045622L);

  /// @param kind `plain` or `encrypted`
  static SampleBackup copy(String kind, Path root) throws IOException {
    Path original = ORIGINALS.resolve(kind);
    for (Path file : new SampleBackup(original, "").objects()) {
      Path target = root.resolve(original.relativize(file));
      Files.createDirectories(target.getParent());
      Files.copy(file, target);
    }
    return new SampleBackup(root, kind.equals("plain") ? "" : ORIGINALS.resolve("key").toString());
  }

  /// The segments, and then the snapshots.
  List<Path> objects() throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  String url() {
    return "file://" + root;
  }

  Run run(String command, Object... more) {
    return Run.of(Stream.concat(Stream.of("backup", command, url(), "--key-file", keyFile), Stream.of(more)).toArray());
  }

  /// Keeps the revisions.
  Run restore(Path dataDir, Object... more) {
    Stream<Object> usual = Stream.of("--data-dir", dataDir, "--bump-revision=0");
    return run("restore", Stream.concat(usual, Stream.of(more)).toArray());
  }

  static void assertHolds(Path db, long revision) {
    assertThat(Run.of("hashkv", db).out()).startsWith(HASHES.get(revision) + ", " + revision + ", ");
  }
}
