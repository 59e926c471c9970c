package dev.kvorum.ctl;

import dev.kvorum.api.tls.PemFiles;
import dev.kvorum.env.DescriptorPaths;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Lets child processes read the secrets that this process got through a pipe or an inherited descriptor.
///
/// Such a secret is copied into a file that is already deleted, and the children open that file through `/proc`.
final class ChildSecrets implements AutoCloseable {
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  private final Path directory;
  private final Map<Path, String> names = new HashMap<>();
  private final List<OutputStream> copies = new ArrayList<>();

  /// @param directory for the copies
  ChildSecrets(Path directory) {
    this.directory = directory;
  }

  /// The name by which any number of children can read the file `name`, until [#close].
  String nameForChildren(String name) throws IOException {
    Path file = NativeText.path(name);
    boolean isOrdinary = Files.isRegularFile(file) && !DescriptorPaths.matches(file);
    if (isOrdinary || Files.isDirectory(file) || !Files.exists(file)) {
      return name;
    }
    if (!Files.isDirectory(DESCRIPTORS)) {
      throw new IOException(name + " must be a regular file on this system");
    }
    String copy = names.get(file);
    if (copy == null) {
      copy = copyOf(PemFiles.read(file)).toString();
      names.put(file, copy);
    }
    return copy;
  }

  private Path copyOf(byte[] secret) throws IOException {
    Path named = Files.createTempFile(directory, "secret", "");
    OutputStream copy = Files.newOutputStream(named);
    copies.add(copy);
    Path descriptor = descriptorOf(named);
    Files.delete(named);
    copy.write(secret);
    return descriptor;
  }

  private static Path descriptorOf(Path openFile) throws IOException {
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(DESCRIPTORS.toRealPath())) {
      for (Path descriptor : descriptors) {
        if (isSameFile(descriptor, openFile)) {
          return descriptor;
        }
      }
    }
    throw new IOException("/proc/self/fd does not list " + openFile);
  }

  private static boolean isSameFile(Path descriptor, Path file) {
    try {
      return Files.isSameFile(descriptor, file);
    } catch (IOException closedMeanwhile) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    for (OutputStream copy : copies) {
      copy.close();
    }
  }
}
