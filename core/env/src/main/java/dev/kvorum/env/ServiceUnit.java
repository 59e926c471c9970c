package dev.kvorum.env;

import java.util.Locale;

/// The systemd unit that runs this process, if there is one: which of its settings can cause a failure.
public final class ServiceUnit {
  /// Pairs of a part of a failure's text, and its causes. The first match counts.
  private static final String[][] CAUSES = {
    {"native thread", "TasksMax=, LimitNPROC= or LimitAS="},
    {"too many open files", "LimitNOFILE="},
    {"file descriptor limit", "LimitNOFILE="},
    {"file too large", "LimitFSIZE="},
    {"locked memory", "LimitMEMLOCK= or SystemCallFilter="},
    {"cannot allocate memory", "LimitAS= or LimitDATA="},
    {"address family", "RestrictAddressFamilies="},
    {"bind: permission denied", "CapabilityBoundingSet=, AmbientCapabilities= or PrivateUsers="},
    {"cannot assign requested address", "an address that this machine does not have, or PrivateNetwork="},
    {"network is unreachable", "a missing route, or PrivateNetwork="},
    {"read-only file system", "ProtectSystem=, ProtectHome=, ReadOnlyPaths= or DynamicUser="},
    {"permission denied", "file permissions, or User=, UMask=, ProtectHome=, InaccessiblePaths= or NoExecPaths="},
    {"no such file or directory", "a wrong path, or PrivateTmp=, ProtectHome=, TemporaryFileSystem= or RootDirectory="},
    {"operation not permitted", "SystemCallFilter=, CapabilityBoundingSet=, RestrictFileSystems= or IPAddressDeny="},
  };

  private ServiceUnit() {}

  /// A sentence that names the settings which can cause `failure`. It is empty if there are none, or if systemd has not
  /// started this very process.
  public static String hint(String failure) {
    String started = System.getenv("SYSTEMD_EXEC_PID");
    return started != null && started.equals(Long.toString(ProcessHandle.current().pid())) ? suspects(failure) : "";
  }

  private static String suspects(String failure) {
    String text = failure.toLowerCase(Locale.ROOT);
    for (String[] cause : CAUSES) {
      if (text.contains(cause[0])) {
        return "the cause may be " + cause[1] + " in the systemd unit";
      }
    }
    return "";
  }
}
