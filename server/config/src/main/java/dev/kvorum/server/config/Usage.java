package dev.kvorum.server.config;

/// The texts that explain how to call the server.
public final class Usage {
  private static final String HOW_TO_CALL =
      """
      Usage:

        etcd [flags]
          Run a member.

        etcd --config-file <file>
          Run a member by a YAML or JSON file. Other flags and variables are then ignored; durations in the file
          are numbers of nanoseconds.

        etcd --version
          Print the version.

        etcd --help
          Explain the flags.

        etcd gateway start
          Forward TCP connections to a cluster.

        etcd grpc-proxy start
          Forward requests to a cluster.

      Every flag is also an environment variable: --max-txn-ops is ETCD_MAX_TXN_OPS.
      """;

  private Usage() {}

  /// A few lines on the ways to call.
  public static String howToCall() {
    return HOW_TO_CALL;
  }

  /// Every flag of a member by group, with its default.
  public static String flags() {
    return flags(FlagTable.SERVER);
  }

  /// How to call another service of this program.
  static String of(String service, FlagTable table) {
    return "Usage:\n\n  etcd " + service + " start [flags]\n" + flags(table).stripTrailing();
  }

  private static String flags(FlagTable table) {
    StringBuilder text = new StringBuilder(16_384);
    String group = "";
    for (Flag flag : table.all()) {
      if (flag.isHidden()) {
        continue;
      }
      if (!flag.group().equals(group)) {
        group = flag.group();
        text.append('\n').append(group).append(":\n");
      }
      text.append("  --").append(flag.name()).append(" '").append(flag.shownDefault()).append("'\n");
      flag.help().lines().forEach(line -> text.append("    ").append(line).append('\n'));
      if (flag.own()) {
        text.append("    Only in Kvorum.\n");
      }
      if (flag.type() == FlagType.GATES) {
        appendGates(text);
      }
    }
    return text.append('\n').toString();
  }

  private static void appendGates(StringBuilder text) {
    for (FeatureGates.Gate gate : FeatureGates.Gate.values()) {
      text.append("      ").append(gate.name()).append("=true|false (").append(gate.stage()).append(", default ")
          .append(gate.byDefault()).append(")\n        ").append(gate.help()).append('\n');
    }
  }
}
