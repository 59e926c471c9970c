package dev.kvorum.jars;

import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// The files that the build has made or copied.
final class Jars {
  private Jars() {}

  static Path of(String artifact) {
    return of(artifact, "");
  }

  /// @param suffix empty or `-sources`
  static Path of(String artifact, String suffix) {
    return target(artifact).resolve(artifact + "-" + System.getProperty("kvorum.version") + suffix + ".jar");
  }

  static Path pom(String artifact) {
    return target(artifact).resolve("published-pom.xml");
  }

  /// A logging library, by its name in this module's pom.
  static Path logging(String name) {
    return target("jar-tests").resolve("dependency").resolve(name + ".jar");
  }

  static List<String> files(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName).toList();
    }
  }

  private static Path target(String module) {
    return Repository.module(module).resolve("target");
  }
}
