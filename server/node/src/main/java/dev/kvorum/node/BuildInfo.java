package dev.kvorum.node;

import dev.kvorum.inspect.diagnosis.ServerProgram;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.metrics.MetricsRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// The versions of this program. Where etcd reports a version, it is etcd's, because operators' tools compare it.
public final class BuildInfo {
  private static final String SHA_PROPERTY = "kvorum.git.sha";

  /// Set by the launcher, which chooses the compilers.
  private static final String C2_PROPERTY = "kvorum.may.add.c2";

  private BuildInfo() {}

  /// Kvorum's own version.
  public static String release() {
    try (InputStream file = BuildInfo.class.getResourceAsStream("version")) {
      return file == null ? "Not provided" : new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static ServerProgram program() {
    return new ServerProgram(release(), Boolean.getBoolean(C2_PROPERTY));
  }

  public static void addTo(MetricsRegistry registry) {
    registry
        .gauges("kvorum_build_info", "The release of Kvorum and its commit. Always 1.", "version", "revision")
        .labels(release(), gitSha())
        .set(1);
  }

  /// The commit this was built from, as far as the launcher knows.
  public static String gitSha() {
    return System.getProperty(SHA_PROPERTY, "Not provided");
  }

  /// The runtime, where etcd names its Go version.
  public static String runtime() {
    return "java" + Runtime.version().feature() + "." + Runtime.version().interim() + "." + Runtime.version().update();
  }

  /// In Go's words: `linux`, `darwin`.
  public static String os() {
    String name = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
    return name.startsWith("mac") ? "darwin" : name.startsWith("windows") ? "windows" : name;
  }

  /// In Go's words: `amd64`, `arm64`.
  public static String architecture() {
    String arch = System.getProperty("os.arch", "");
    return arch.equals("aarch64") ? "arm64" : arch.equals("x86_64") ? "amd64" : arch;
  }

  /// The output of `--version`: etcd's four lines, which scripts read, and then Kvorum's own version.
  public static String lines() {
    return "etcd Version: " + MemberConfig.ETCD_VERSION
        + "\nGit SHA: " + gitSha()
        + "\nGo Version: " + runtime()
        + "\nGo OS/Arch: " + os() + "/" + architecture()
        + "\nKvorum Version: " + release() + "\n";
  }
}
