package dev.kvorum.junit;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The cluster that a test asks for.
record ClusterSpec(int members, List<Flag> flags, boolean hasManualClock) {
  /// @throws IllegalArgumentException if there is no member
  ClusterSpec {
    if (members < 1) {
      throw new IllegalArgumentException("members must be at least 1, not " + members);
    }
  }

  /// @throws IllegalArgumentException if a flag is malformed, or is one that the extension sets
  static ClusterSpec of(int members, List<String> flags, boolean hasManualClock) {
    List<Flag> parsed = new ArrayList<>();
    flags.forEach(flag -> parsed.add(Flag.parse(flag)));
    return new ClusterSpec(members, List.copyOf(parsed), hasManualClock);
  }

  /// One of etcd's flags. The name has no leading dashes.
  record Flag(String name, String value) {
    private static final Pattern SYNTAX = Pattern.compile("--?([a-z][a-z0-9-]*)(?:=(.*))?", Pattern.DOTALL);
    private static final Set<String> RESERVED =
        Set.of(
            "name", "data-dir", "wal-dir", "config-file", "listen-client-urls", "advertise-client-urls",
            "listen-peer-urls", "initial-advertise-peer-urls", "initial-cluster", "initial-cluster-state");

    private static Flag parse(String text) {
      Matcher parts = SYNTAX.matcher(text);
      if (!parts.matches()) {
        throw new IllegalArgumentException("write each flag as one string \"--name=value\", not \"" + text + "\"");
      }
      if (RESERVED.contains(parts.group(1))) {
        throw new IllegalArgumentException(
            "--" + parts.group(1) + " cannot be set: the extension chooses the members' names, directories and URLs");
      }
      return new Flag(parts.group(1), parts.group(2) == null ? "true" : parts.group(2));
    }

    @Override
    public String toString() {
      return "--" + name + "=" + value;
    }
  }
}
