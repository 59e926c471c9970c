package dev.kvorum.server.tls;

import dev.kvorum.api.tls.PemFiles;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A value that is parsed from files, and reloaded when they change. Any thread.
///
/// Files are replaced one by one, so they can be inconsistent for a moment. Invalid content is logged once, and the
/// last valid value stays in use.
final class ReloadedFiles<T> implements Supplier<T> {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadedFiles.class);

  /// Within one tick of its clock a file system gives two writes the same time. What was read so soon after a write is
  /// read again.
  private static final long TICK_MILLIS = 100;

  private static final String ATTRIBUTES =
      FileSystems.getDefault().supportedFileAttributeViews().contains("unix")
          ? "unix:dev,ino,ctime,lastModifiedTime,size"
          : "lastModifiedTime,size";

  private final List<Path> files;
  private final Reader<T> reader;
  private volatile Reading<T> last;

  /// Understands the files' contents, in their order.
  @FunctionalInterface
  interface Reader<T> {
    /// @throws IOException with a sentence that says what is wrong
    T read(List<byte[]> contents) throws IOException;
  }

  /// @param stamps detect a change of a file; empty when a change could go undetected
  /// @param contents as last read, valid or not
  /// @param value of the last valid contents
  /// @param complaint about the last contents; empty when they are valid
  private record Reading<T>(List<Map<String, Object>> stamps, List<byte[]> contents, T value, String complaint) {}

  /// @throws IOException when they cannot be used, and says which they are
  ReloadedFiles(List<Path> files, Reader<T> reader) throws IOException {
    this.files = List.copyOf(files);
    this.reader = reader;
    List<Map<String, Object>> stamps = lasting(stamps());
    List<byte[]> contents = contents();
    this.last = new Reading<>(stamps, contents, understand(contents), "");
  }

  /// May read files, if they have changed.
  @Override
  public T get() {
    Reading<T> known = last;
    try {
      return stamps().equals(known.stamps) ? known.value : again();
    } catch (IOException e) {
      return again();
    }
  }

  /// Why the files cannot be used as they are now; empty if they can. May read files, if they have changed.
  String error() {
    get();
    return last.complaint;
  }

  private synchronized T again() {
    Reading<T> known = last;
    List<Map<String, Object>> stamps = List.of();
    List<byte[]> contents = List.of();
    T value = known.value;
    String complaint = "";
    try {
      stamps = lasting(stamps());
      contents = contents();
      if (same(contents, known.contents)) {
        complaint = known.complaint;
      } else {
        value = understand(contents);
        LOG.atInfo().addKeyValue("files", names()).log("TLS files have changed; what they say is in force");
      }
    } catch (IOException e) {
      complaint = String.valueOf(e.getMessage());
      if (!complaint.equals(known.complaint)) {
        LOG.atWarn().addKeyValue("files", names()).addKeyValue("error", complaint)
            .log("TLS files have changed and cannot be used; what they said before stays in force");
      }
    }
    last = new Reading<>(stamps, contents, value, complaint);
    return value;
  }

  private List<Map<String, Object>> stamps() throws IOException {
    List<Map<String, Object>> stamps = new ArrayList<>();
    for (Path file : files) {
      try {
        stamps.add(Files.readAttributes(file, ATTRIBUTES));
      } catch (NoSuchFileException e) {
        throw missing(file, e);
      }
    }
    return stamps;
  }

  private static IOException missing(Path file, NoSuchFileException why) {
    return new IOException("open " + file + ": no such file or directory", why);
  }

  /// @return none when a file was written just now
  private static List<Map<String, Object>> lasting(List<Map<String, Object>> stamps) {
    long recentMillis = System.currentTimeMillis() - TICK_MILLIS;
    boolean recent =
        stamps.stream()
            .flatMap(stamp -> stamp.values().stream())
            .anyMatch(value -> value instanceof FileTime time && time.toMillis() >= recentMillis);
    return recent ? List.of() : stamps;
  }

  private static boolean same(List<byte[]> some, List<byte[]> others) {
    boolean same = some.size() == others.size();
    for (int i = 0; same && i < some.size(); i++) {
      same = Arrays.equals(some.get(i), others.get(i));
    }
    return same;
  }

  private T understand(List<byte[]> contents) throws IOException {
    try {
      return reader.read(contents);
    } catch (IOException e) {
      throw new IOException(e.getMessage() + " (" + names() + ")", e);
    }
  }

  private String names() {
    return files.stream().map(Path::toString).distinct().collect(Collectors.joining(", "));
  }

  private List<byte[]> contents() throws IOException {
    List<byte[]> contents = new ArrayList<>();
    for (Path file : files) {
      contents.add(PemFiles.read(file));
    }
    return contents;
  }
}
