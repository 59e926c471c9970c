package dev.kvorum.junit;

import java.io.File;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/// The class path of the child JVM. It leaves out the application's libraries and logging configuration.
///
/// Jars are found by the names of class files, because this JVM may be too old to load the classes.
final class ChildClassPath {
  private static final List<String> NEEDED =
      List.of(
          "dev/kvorum/junit/ChildMain.class",
          "dev/kvorum/embed/Kvorum.class",
          "dev/kvorum/client/Etcd.class",
          "dev/kvorum/api/GrpcCode.class",
          "org/opentest4j/TestAbortedException.class");
  /// Only the packaged `embed` contains its dependencies. In Kvorum's own build they can be separate.
  private static final String PACKAGED = "dev/kvorum/embed/internal/slf4j/Logger.class";

  private ChildClassPath() {}

  static String find() {
    ClassLoader loader = ChildClassPath.class.getClassLoader();
    Set<String> entries = new LinkedHashSet<>();
    for (String file : NEEDED) {
      URL url = loader.getResource(file);
      String location = url == null ? "" : url.toString();
      if (!location.matches("(jar:)?file:.*") || !location.endsWith(file)) {
        throw new ExtensionConfigurationException(
            "the child JVM needs " + file + " in a jar or directory of the test class path: depend on"
                + " dev.kvorum:junit without excluding its dependencies");
      }
      String entry = location.substring(0, location.length() - file.length()).replaceAll("^jar:|!/$", "");
      entries.add(Path.of(URI.create(entry.replace(" ", "%20"))).toString());
    }
    if (loader.getResource(PACKAGED) == null) {
      entries.add(System.getProperty("java.class.path"));
    }
    return String.join(File.pathSeparator, entries);
  }
}
