package dev.kvorum.server.config;

import dev.kvorum.env.GoQuote;
import dev.kvorum.env.NativeText;
import java.net.URI;
import java.nio.file.Path;

/// Names of files and directories as an operator gives them, and etcd takes them.
public final class GoPath {
  private GoPath() {}

  /// What is opened by this very name: `..` behind a symbolic link leads to the parent of what that points to.
  ///
  /// @throws ValueException when no file can be called so
  public static Path of(String text) throws ValueException {
    try {
      return NativeText.path(text);
    } catch (IllegalArgumentException zero) {
      throw new ValueException("open " + GoQuote.of(text) + ": invalid argument");
    }
  }

  /// A log file, which may also be given as a URL.
  ///
  /// @throws ValueException when no file can be called so
  public static Path ofLog(String text) throws ValueException {
    if (!text.regionMatches(true, 0, "file:", 0, "file:".length())) {
      return of(text);
    }
    try {
      return Path.of(URI.create(text.replaceFirst("(?i)^file://localhost/", "file:///")));
    } catch (IllegalArgumentException noFile) {
      throw new ValueException("open sink " + GoQuote.of(text) + ": " + noFile.getMessage());
    }
  }

  /// A directory that others are found in. Go's `filepath.Join`, by which etcd comes to them, takes out `..` with the
  /// name before it, be that a symbolic link or missing.
  ///
  /// @throws ValueException when no file can be called so
  public static Path directory(String text) throws ValueException {
    Path clean = of(text).normalize();
    return clean.toString().isEmpty() ? Path.of(".") : clean;
  }
}
