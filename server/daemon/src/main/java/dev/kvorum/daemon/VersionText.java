package dev.kvorum.daemon;

import dev.kvorum.node.BuildInfo;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// The output of `--version`: etcd's four lines, which scripts read, and then Kvorum's own version.
final class VersionText {
  private VersionText() {}

  static String lines() {
    try (InputStream file = VersionText.class.getResourceAsStream("version")) {
      String version = file == null ? "Not provided" : new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
      return BuildInfo.lines() + "Kvorum Version: " + version + "\n";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
