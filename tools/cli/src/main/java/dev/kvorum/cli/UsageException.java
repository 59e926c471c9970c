package dev.kvorum.cli;

/// An unknown command or invalid arguments. The user is shown the usage.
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
