package dev.kvorum.sim.mutant;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// A mutant that is compiled: its classes lie in a directory of their own.
public final class Planted implements AutoCloseable {
  static final String CLASS_PATH = System.getProperty("java.class.path");

  private final Path directory;

  private Planted(Path directory) {
    this.directory = directory;
  }

  /// @param root of the sources
  /// @throws IllegalArgumentException when it cannot be planted, or does not compile
  public static Planted plant(Mutant mutant, Path root) throws IOException {
    Map<String, String> changed = mutant.plant(root);
    Planted planted = new Planted(Files.createTempDirectory(Files.createDirectories(root.resolve("tests/sim/target")), "mutant-"));
    List<String> command = new ArrayList<>(List.of("-nowarn", "-proc:none", "-implicit:none", "-cp", CLASS_PATH));
    command.addAll(List.of("-d", planted.directory.toString()));
    for (Map.Entry<String, String> file : changed.entrySet()) {
      Path source = planted.directory.resolve(file.getKey());
      Files.createDirectories(source.getParent());
      Files.writeString(source, file.getValue());
      command.add(source.toString());
    }
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    if (ToolProvider.getSystemJavaCompiler().run(null, said, said, command.toArray(String[]::new)) != 0) {
      planted.close();
      throw new IllegalArgumentException(mutant.name() + ": " + said.toString(StandardCharsets.UTF_8));
    }
    return planted;
  }

  Path directory() {
    return directory;
  }

  /// Loads the whole class path again, with the mutant's classes first.
  public URLClassLoader newClassLoader() throws IOException {
    return newClassLoader(directory);
  }

  static URLClassLoader newClassLoader(Path directory) throws IOException {
    List<URL> urls = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (String entry : CLASS_PATH.split(File.pathSeparator)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  @Override
  public void close() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path path : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
