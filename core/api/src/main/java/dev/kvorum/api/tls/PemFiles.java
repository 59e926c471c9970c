package dev.kvorum.api.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Reads the [SecretFiles] that etcd has, too. Any thread.
public final class PemFiles {
  /// A wrong file may not fit into memory. Only a revocation list comes near this size.
  private static final int BYTES_MAX = 64 << 20;

  private PemFiles() {}

  /// @throws IOException in Go's words, with the name of the file
  public static byte[] read(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException("read " + file + ": is a directory");
    }
    try (InputStream in = SecretFiles.open(file)) {
      if (Files.isRegularFile(file) && Files.size(file) > BYTES_MAX) {
        throw new IOException("read " + file + ": larger than 64 MiB");
      }
      return in.readAllBytes();
    } catch (NoSuchFileException e) {
      throw new IOException("open " + file + ": no such file or directory", e);
    } catch (AccessDeniedException e) {
      throw new IOException("open " + file + ": permission denied", e);
    }
  }
}
