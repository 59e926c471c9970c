package dev.kvorum.server.console;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the console's files from the class path when they are requested. Thread-safe.
final class ConsoleFiles {
  private static final String DIRECTORY = "dev/kvorum/console/";
  private static final int NAME_LENGTH_MAX = 200;

  /// Larger files, such as Kubernetes' schemas, are read for each request and take no memory in between.
  private static final int CACHED_BYTES_MAX = 64 * 1024;

  /// No segment is empty or starts with a dot. So a name stays within the directory, and a file has only one name.
  private static final Pattern NAME = Pattern.compile("([\\w@][\\w.-]*/)*\\w[\\w.-]*");

  private final ClassLoader resources;
  private final Map<String, ConsoleFile> cache = new ConcurrentHashMap<>();

  ConsoleFiles(ClassLoader resources) {
    this.resources = resources;
  }

  @Nullable ConsoleFile cached(String name) {
    return cache.get(name);
  }

  /// Waits for the disk. Files outside a jar are not cached, so that a developer sees a change after a reload.
  ///
  /// @return null if there is no such file
  @Nullable ConsoleFile read(String name) throws IOException {
    String contentType = contentType(name);
    if (contentType == null || name.length() > NAME_LENGTH_MAX || !NAME.matcher(name).matches()) {
      return null;
    }
    URL url = resources.getResource(DIRECTORY + name);
    if (url == null) {
      return null;
    }
    try (InputStream in = url.openStream()) {
      ConsoleFile file = ConsoleFile.of(contentType, in.readAllBytes());
      if (!url.getProtocol().equals("file") && file.content().length <= CACHED_BYTES_MAX) {
        cache.put(name, file);
      }
      return file;
    }
  }

  private static @Nullable String contentType(String name) {
    return switch (name.substring(Math.max(0, name.lastIndexOf('.')))) {
      case ".html" -> "text/html; charset=utf-8";
      case ".js", ".mjs" -> "text/javascript; charset=utf-8";
      case ".css" -> "text/css; charset=utf-8";
      case ".svg" -> "image/svg+xml";
      case ".woff2" -> "font/woff2";
      default -> null;
    };
  }
}
