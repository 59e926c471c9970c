package dev.kvorum.recipes;

import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Scheduler;
import java.io.EOFException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Keeps the last keys of some ranges in a local file, for a start while the cluster is away. Thread-safe.
///
/// The file is replaced atomically, in the background and at most once a second. With POSIX permissions, only its owner
/// can read it. A file that cannot be read or written causes only a warning.
public final class SnapshotFile implements AutoCloseable {
  private static final long WRITE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  /// A range that this process neither reads nor saves is dropped from the file at this age.
  private static final Duration UNUSED_MAX = Duration.ofDays(30);

  /// Keys from the file. The text says where they are from, and how old they are.
  ///
  /// @param time of the last change that was saved, or of the last orderly stop
  public record Saved(Snapshot snapshot, Instant time, Path file) {
    @Override
    public String toString() {
      Duration age = Duration.between(time, Instant.now());
      return String.format(
          Locale.ROOT, "that were saved in %s at %s, %dh %dm %ds ago",
          file, time.truncatedTo(ChronoUnit.SECONDS), age.toHours(), age.toMinutesPart(), age.toSecondsPart());
    }
  }

  private final Path path;
  private final String source;
  private final Failures failures;
  private final Object writeLock = new Object();

  // guarded by this

  private final Map<KeyRange, SavedRange> ranges = new HashMap<>();
  private final Set<KeyRange> used = new HashSet<>();
  private boolean hasChanged;
  private boolean isWriteScheduled;
  private boolean isClosed;

  private SnapshotFile(Path path, String source) {
    this.path = path.toAbsolutePath();
    this.source = source;
    this.failures = new Failures(Scheduler.REAL, new RecipeLog("file", path.toString()));
  }

  /// Reads the file, if it exists.
  ///
  /// @param source names the cluster and the namespace; a file with another source is ignored
  public static SnapshotFile open(Path path, String source, Consumer<String> warnings) {
    SnapshotFile file = new SnapshotFile(path, source);
    if (Files.exists(path)) {
      try (InputStream in = Files.newInputStream(file.regularPath())) {
        SavedRange.readAll(in, source).forEach(each -> file.ranges.put(each.range(), each));
      } catch (EOFException e) {
        warnings.accept("Ignoring the file " + path + ": it is damaged");
      } catch (IOException e) {
        warnings.accept("Ignoring the file " + path + ": " + (e instanceof FileSystemException ? e : e.getMessage()));
      }
    }
    return file;
  }

  /// Empty unless the file has all of `wanted`.
  public synchronized Optional<Saved> read(List<KeyRange> wanted) {
    List<KeyValue> keys = new ArrayList<>();
    long revision = 0;
    Instant time = Instant.now();
    for (KeyRange range : wanted) {
      SavedRange newest =
          ranges.values().stream().filter(each -> each.covers(range)).max(Comparator.comparing(SavedRange::time))
              .orElse(null);
      if (newest == null) {
        return Optional.empty();
      }
      used.add(newest.range());
      keys.addAll(newest.snapshot().keysIn(range));
      revision = Math.max(revision, newest.snapshot().revision());
      time = time.isBefore(newest.time()) ? time : newest.time();
    }
    return Optional.of(new Saved(Snapshot.of(revision, keys), time, path));
  }

  /// Replaces the keys of these ranges by those in `snapshot`. This does not block.
  public synchronized void save(List<KeyRange> saved, Snapshot snapshot) {
    saved.forEach(range -> ranges.put(range, new SavedRange(range, Instant.now(), snapshot)));
    used.addAll(saved);
    hasChanged = true;
    if (!isWriteScheduled && !isClosed) {
      isWriteScheduled = true;
      Scheduler.REAL.run(this::writeWhileChanging);
    }
  }

  synchronized void remove(KeyRange range) {
    ranges.remove(range);
    used.remove(range);
  }

  private void writeWhileChanging() {
    synchronized (this) {
      isWriteScheduled = hasChanged && !isClosed;
      if (!isWriteScheduled) {
        return;
      }
    }
    try {
      writeIfChanged();
    } finally {
      Scheduler.REAL.after(WRITE_PAUSE_NANOS, this::writeWhileChanging);
    }
  }

  private void writeIfChanged() {
    synchronized (writeLock) {
      List<SavedRange> content = takeChanged();
      try {
        if (!content.isEmpty()) {
          replace(content);
          failures.clear(this);
        }
      } catch (IOException e) {
        failures.report(this, new RecipeException("cannot write: " + e.toString().replaceAll("\\d+\\.tmp", ".tmp"), e));
      }
    }
  }

  private synchronized List<SavedRange> takeChanged() {
    Instant oldest = Instant.now().minus(UNUSED_MAX);
    ranges.values().removeIf(each -> !used.contains(each.range()) && each.time().isBefore(oldest));
    List<SavedRange> content = hasChanged ? List.copyOf(ranges.values()) : List.of();
    hasChanged = false;
    return content;
  }

  private void replace(List<SavedRange> content) throws IOException {
    Path directory = Objects.requireNonNull(regularPath().getParent());
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
    }
    Path draft = Files.createTempFile(directory, path.getFileName() + ".", ".tmp"); // for the owner alone
    try {
      // Not a channel, which an interrupt of the closing thread would close.
      try (FileOutputStream out = new FileOutputStream(draft.toFile())) {
        SavedRange.writeAll(out, source, content);
        out.getFD().sync();
      }
      Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /// A device must not be replaced, and the read of a pipe can block.
  private Path regularPath() throws IOException {
    if (Files.exists(path) && !Files.isRegularFile(path)) {
      throw new IOException("not a regular file");
    }
    return path;
  }

  /// Writes the last changes.
  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
    }
    writeIfChanged();
  }
}
