package dev.kvorum.node.log;

import dev.kvorum.env.NativeText;
import dev.kvorum.env.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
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

/// The old files of a [RotatingFile]: their names, their removal by number and age, and their compression.
///
/// A file is removed after its compression only when the compressed one is complete and on disk. So a crash or a stop
/// at any point loses no line, and the next [#tidy] starts that file again.
final class RotatedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(RotatedFiles.class);
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH-mm-ss.SSS", Locale.ROOT);
  private static final int CHUNK_BYTES = 16 * 1024;
  private static final String GZIP = ".gz";
  /// A file has this suffix until its compression is complete.
  private static final String UNFINISHED = ".gz.tmp";
  static final FileAttribute<?>[] PRIVATE = Platform.createdWith("rw-------");
  /// The mode follows the group, so that another group does not get the rights of this one.
  private static final List<String> RIGHTS =
      Platform.IS_WINDOWS ? List.of() : List.of("unix:gid", "unix:mode", "unix:uid");

  private final Path path;
  private final String stem;
  private final String extension;
  private final Rotation rotation;
  private final Clock clock;
  private final ZoneId zone;
  private boolean hasFailed;
  private volatile boolean isStopped;

  /// @param path the absolute path of the current file
  RotatedFiles(Path path, Rotation rotation, Clock clock) {
    this.path = path;
    this.rotation = rotation;
    this.clock = clock;
    this.zone = rotation.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC;
    String name = nameOf(path);
    int dot = name.lastIndexOf('.');
    this.stem = (dot < 0 ? name : name.substring(0, dot)) + "-";
    this.extension = dot < 0 ? "" : name.substring(dot);
  }

  /// The path of a file that is rotated now. Any thread.
  Path nextPath() {
    return path.resolveSibling(NativeText.name(stem + STAMP.format(clock.instant().atZone(zone)) + extension));
  }

  /// Removes and compresses files as the rotation says. It can take seconds.
  synchronized void tidy() {
    try {
      List<Path> backups = isStopped ? List.of() : backups();
      Instant oldest = clock.instant().minus(Duration.ofDays(rotation.maxAgeDays()));
      for (int i = 0; i < backups.size(); i++) {
        boolean tooMany = rotation.maxBackups() > 0 && i >= rotation.maxBackups();
        if (tooMany || rotation.maxAgeDays() > 0 && stampOf(backups.get(i)).isBefore(oldest)) {
          Files.deleteIfExists(backups.get(i));
        }
      }
      for (Path backup : backups) { // after the removals, which make room on a full disk
        if (rotation.compress() && !isStopped && !nameOf(backup).endsWith(GZIP) && Files.exists(backup)) {
          gzip(backup);
        }
      }
      hasFailed = false;
    } catch (IOException | DirectoryIteratorException e) {
      if (!hasFailed) {
        LOG.atWarn().addKeyValue("path", path).addKeyValue("error", e.toString()).log("failed to tidy old log files");
      }
      hasFailed = true;
    }
  }

  /// Makes a running [#tidy] return soon, and later ones do nothing. Any thread.
  void stop() {
    isStopped = true;
  }

  /// The old files, newest first. What an interrupted compression has left beside a file is removed.
  private List<Path> backups() throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> names = Files.newDirectoryStream(path.getParent())) {
      for (Path name : names) {
        if (stampOf(name).isAfter(Instant.MIN)) {
          found.add(name);
        }
      }
    }
    for (Path backup : List.copyOf(found)) {
      Files.deleteIfExists(withSuffix(backup, UNFINISHED));
      if (rotation.compress() && found.remove(withSuffix(backup, GZIP))) {
        Files.deleteIfExists(withSuffix(backup, GZIP));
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

  private void gzip(Path backup) throws IOException {
    Path packed = Files.createFile(withSuffix(backup, UNFINISHED), PRIVATE);
    try {
      try (InputStream in = Files.newInputStream(backup);
          FileChannel file = FileChannel.open(packed, StandardOpenOption.WRITE);
          GZIPOutputStream out = new GZIPOutputStream(Channels.newOutputStream(file), CHUNK_BYTES)) {
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
          if (isStopped) {
            return;
          }
          out.write(chunk, 0, count);
        }
        out.finish();
        file.force(true);
      }
      copyRights(backup, packed);
      Files.move(packed, withSuffix(backup, GZIP), StandardCopyOption.ATOMIC_MOVE);
      Files.delete(backup);
    } finally {
      Files.deleteIfExists(packed);
    }
  }

  /// Gives a new file the rights of an old one, as far as this user may: the old one can be another user's.
  static void copyRights(Path from, Path to) throws IOException {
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

  private static Path withSuffix(Path file, String suffix) {
    return file.resolveSibling(NativeText.name(nameOf(file) + suffix));
  }

  private static String nameOf(Path file) {
    return NativeText.text(file.getFileName());
  }
}
