package dev.kvorum.node;

import dev.kvorum.member.config.MemberConfig;
import java.util.Locale;

/// The version that this program reports. It is etcd's, because operators' tools compare it with etcd's versions.
public final class BuildInfo {
  private static final String SHA_PROPERTY = "kvorum.git.sha";

  private BuildInfo() {}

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

  /// The four lines of `--version`.
  public static String lines() {
    return "etcd Version: " + MemberConfig.ETCD_VERSION
        + "\nGit SHA: " + gitSha()
        + "\nGo Version: " + runtime()
        + "\nGo OS/Arch: " + os() + "/" + architecture() + "\n";
  }
}
