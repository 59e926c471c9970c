package dev.kvorum.server.config;

import java.util.List;

/// The result of reading a command line and an environment.
public sealed interface StartRequest {
  /// Start a member.
  ///
  /// @param notes to be logged first, in order
  record Serve(ServerConfig config, List<Note> notes) implements StartRequest {}

  /// Print the flags to stdout and how to call to stderr; exit 0.
  record Help() implements StartRequest {}

  /// Print the version to stdout; exit 0.
  record Version() implements StartRequest {}

  /// Forward connections to a cluster.
  record Forward(GatewayConfig config) implements StartRequest {}

  /// Forward requests to a cluster.
  record Mediate(ProxyConfig config) implements StartRequest {}

  /// Cannot start: print `line`, which may have a second line with a hint, and how to call to stderr; exit 2.
  record BadUsage(String line) implements StartRequest {}

  /// Does not start: print `line`, when there is one, to stderr, log the notes, exit with `exitCode`. With exit code 0
  /// `line` is what was asked for (`--print-config`) and belongs on stdout.
  record Refused(int exitCode, String line, List<Note> notes) implements StartRequest {}
}
