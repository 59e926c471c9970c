package dev.kvorum.node.log;

import dev.kvorum.env.DescriptorPaths;
import dev.kvorum.env.NativeText;
import dev.kvorum.env.Platform;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A log file that is rotated when it is full: `etcd.log` becomes `etcd-2026-01-31T09-15-04.123.log`, and old ones are
/// removed by number and age, or gzipped, as `lumberjack` does it for etcd.
///
/// Written by one thread at a time, a line at a time. A line stays in one file. If the rotation fails, writing
/// continues in the full file.
public final class RotatingFile implements WritableByteChannel {
  private static final Logger LOG = LoggerFactory.getLogger(RotatingFile.class);
  private static final long MEGABYTE = 1024 * 1024;
  private static final int MEGABYTES_DEFAULT = 100;
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH-mm-ss.SSS", Locale.ROOT);
  private static final String GZIP = ".gz";
  private static final FileAttribute<?>[] PRIVATE = Platform.createdWith("rw-------");
  /// The mode follows the group, so that another group does not get the rights of this one.
  private static final List<String> RIGHTS =
      Platform.IS_WINDOWS ? List.of() : List.of("unix:gid", "unix:mode", "unix:uid");

  private final Path path;
  private final String stem;
  private final String extension;
  private final Rotation rotation;
  private final long maxBytes;
  private final Clock clock;
  private final ZoneId zone;
  private final LogFile file;
  private boolean hasFailed;

  /// Opens the file at `path`, going on where it ends.
  public RotatingFile(Path path, Rotation rotation, Clock clock) throws IOException {
    this.path = path.toAbsolutePath();
    this.rotation = rotation;
    this.clock = clock;
    this.zone = rotation.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC;
    long megabytes = rotation.maxMegabytes() == 0 ? MEGABYTES_DEFAULT : rotation.maxMegabytes();
    // To put `/dev/stdout` aside would rename that link, for all processes.
    this.maxBytes = DescriptorPaths.matches(this.path) ? Long.MAX_VALUE : megabytes * MEGABYTE;
    String name = nameOf(this.path);
    int dot = name.lastIndexOf('.');
    this.stem = (dot < 0 ? name : name.substring(0, dot)) + "-";
    this.extension = dot < 0 ? "" : name.substring(dot);
    this.file = new LogFile(this.path, PRIVATE);
  }

  @Override
  public int write(ByteBuffer line) throws IOException {
    if (line.position() == 0) {
      long size = file.size();
      if (size > 0 && size + line.remaining() > maxBytes) {
        rotate();
      }
    }
    return file.write(line);
  }

  @Override
  public boolean isOpen() {
    return file.isOpen();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private void rotate() {
    Path backup = path.resolveSibling(NativeText.name(stem + STAMP.format(clock.instant().atZone(zone)) + extension));
    try {
      Files.move(path, backup, StandardCopyOption.ATOMIC_MOVE);
      file.close();
      file.size(); // opens the next
      copyRights(backup, path);
      tidy();
      hasFailed = false;
    } catch (IOException e) {
      if (!hasFailed) {
        LOG.atWarn().addKeyValue("path", path).addKeyValue("error", e.toString()).log("failed to rotate the log file");
      }
      hasFailed = true;
    }
  }

  /// Gives the next file the rights of the last, as far as this user may: the last can be another user's.
  private static void copyRights(Path from, Path to) throws IOException {
    for (String right : RIGHTS) {
      Object wanted = Files.getAttribute(from, right);
      if (!wanted.equals(Files.getAttribute(to, right))) {
        try {
          Files.setAttribute(to, right, wanted, LinkOption.NOFOLLOW_LINKS);
        } catch (FileSystemException notPermitted) {
          return;
        }
      }
    }
  }

  private void tidy() throws IOException {
    List<Path> backups = backups();
    Instant oldest = clock.instant().minus(Duration.ofDays(rotation.maxAgeDays()));
    for (int i = 0; i < backups.size(); i++) {
      Path backup = backups.get(i);
      boolean tooMany = rotation.maxBackups() > 0 && i >= rotation.maxBackups();
      boolean tooOld = rotation.maxAgeDays() > 0 && stampOf(backup).isBefore(oldest);
      if (tooMany || tooOld) {
        Files.deleteIfExists(backup);
      } else if (rotation.compress() && !backup.toString().endsWith(GZIP)) {
        gzip(backup);
      }
    }
  }

  /// Files put aside, newest first.
  private List<Path> backups() throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> names = Files.newDirectoryStream(path.getParent())) {
      for (Path name : names) {
        if (stampOf(name).isAfter(Instant.MIN)) {
          found.add(name);
        }
      }
    }
    found.sort(Comparator.comparing(this::stampOf).reversed());
    return found;
  }

  /// @return when the file was put aside; the beginning of time when it is not one of ours
  private Instant stampOf(Path backup) {
    String name = nameOf(backup);
    String plain = name.endsWith(GZIP) ? name.substring(0, name.length() - GZIP.length()) : name;
    if (!plain.startsWith(stem) || !plain.endsWith(extension)) {
      return Instant.MIN;
    }
    try {
      String stamp = plain.substring(stem.length(), plain.length() - extension.length());
      return STAMP.withZone(zone).parse(stamp, Instant::from);
    } catch (DateTimeParseException | StringIndexOutOfBoundsException notOurs) {
      return Instant.MIN;
    }
  }

  private static void gzip(Path backup) throws IOException {
    Path packed = backup.resolveSibling(NativeText.name(nameOf(backup) + GZIP));
    try {
      Files.deleteIfExists(packed);
      Files.createFile(packed, PRIVATE);
      try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
        Files.copy(backup, out);
      }
      copyRights(backup, packed);
    } catch (IOException e) {
      Files.deleteIfExists(packed); // half of it
      throw e;
    }
    Files.delete(backup);
  }

  private static String nameOf(Path file) {
    return NativeText.text(file.getFileName());
  }
}
