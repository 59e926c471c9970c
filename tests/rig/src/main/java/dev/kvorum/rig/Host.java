package dev.kvorum.rig;

import java.util.List;

/// Where a member runs.
///
/// @param entry the prefix of a command line that runs there; empty for the caller's own environment
public record Host(String address, List<String> entry) {
  public static final Host LOOPBACK = new Host("127.0.0.1", List.of());
}
