package dev.kvorum.api.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// Opens the files of keys, certificates and credentials. Any thread.
///
/// These files are read again, so that a new secret needs no restart. A pipe, as in `--cacert=<(command)`, gives its
/// content only once, so that content is kept for the life of the process.
public final class SecretFiles {
  /// A device may never end.
  private static final int PIPE_BYTES_MAX = 16 << 20;

  /// By name and inode. A name such as `/dev/fd/63` may later mean another pipe, and a new pipe may get the inode of a
  /// deleted one.
  private static final Map<Object, byte[]> PIPES = new ConcurrentHashMap<>();

  private SecretFiles() {}

  public static InputStream open(Path file) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
    if (!attributes.isOther()) {
      return Files.newInputStream(file);
    }
    Object key = List.of(file.toAbsolutePath().normalize(), Objects.requireNonNullElse(attributes.fileKey(), ""));
    byte[] known = PIPES.get(key); // without waiting for the writer of another pipe
    return new ByteArrayInputStream(known == null ? readOnce(file, key) : known);
  }

  private static synchronized byte[] readOnce(Path pipe, Object key) throws IOException {
    byte[] content = PIPES.get(key);
    if (content == null) {
      try (InputStream in = Files.newInputStream(pipe)) {
        content = in.readNBytes(PIPE_BYTES_MAX + 1);
      }
      if (content.length > PIPE_BYTES_MAX) {
        throw new FileSystemException(pipe.toString(), null, "larger than 16 MiB");
      }
      PIPES.put(key, content);
    }
    return content;
  }
}
