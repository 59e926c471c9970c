package dev.kvorum.interop.trial;

import java.util.List;

/// Where a member runs.
///
/// @param address that others reach it by
/// @param entry what a command line begins with to run there; empty for here
record Host(String address, List<String> entry) {
  static final Host LOOPBACK = new Host("127.0.0.1", List.of());
}
