package dev.kvorum.api.tls;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Reads the files of keys and certificates. Any thread.
///
/// These files are read again for later connections. A pipe, as in `--cacert=<(command)`, gives its content only once,
/// so that content is kept for the life of the process.
public final class PemFiles {
  /// By device and inode: a name such as `/dev/fd/63` may later mean another pipe.
  private static final Map<Object, byte[]> PIPES = new HashMap<>();

  private PemFiles() {}

  /// @throws IOException in Go's words, with the name of the file
  public static byte[] read(Path file) throws IOException {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      if (attributes.isDirectory()) {
        throw new IOException("read " + file + ": is a directory");
      }
      return attributes.isOther()
          ? readOnce(file, Objects.requireNonNullElse(attributes.fileKey(), file))
          : Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      throw new IOException("open " + file + ": no such file or directory", e);
    } catch (AccessDeniedException e) {
      throw new IOException("open " + file + ": permission denied", e);
    }
  }

  private static synchronized byte[] readOnce(Path pipe, Object key) throws IOException {
    byte[] content = PIPES.get(key);
    if (content == null) {
      content = Files.readAllBytes(pipe);
      PIPES.put(key, content);
    }
    return content.clone();
  }
}
