package dev.kvorum.cli;

/// Words that are no command, or not what the command takes; the user is shown how it is used.
final class UsageException extends ToolException {
  private static final long serialVersionUID = 1L;

  private final String advice;

  /// @param advice what follows on stderr
  UsageException(String message, String advice) {
    super(ExitStatus.ERROR, message);
    this.advice = advice;
  }

  String advice() {
    return advice;
  }
}
