package dev.kvorum.ctl;

import dev.kvorum.cli.Output;
import dev.kvorum.cli.Program;
import dev.kvorum.cli.ToolException;

/// Ends a command with etcd's `context deadline exceeded`, which scripts match. A log line before it names the cause.
final class TimeoutFailure extends ToolException {
  static final String TEXT = "context deadline exceeded";

  private static final long serialVersionUID = 1L;

  private final String reason;

  TimeoutFailure(int status, String reason) {
    super(status, TEXT);
    this.reason = reason;
  }

  String reason() {
    return reason;
  }

  static void log(Output err, String reason) {
    LogLines.write(err, "warn", "request failed", "error", reason);
    Program.hint(err, reason);
  }
}
