package dev.kvorum.cli;

/// Ends a tool with a status other than 0, and a word on stderr why.
public class ToolException extends Exception {
  private static final long serialVersionUID = 1L;

  private final int status;

  /// @param status one of [ExitStatus], or a child's
  /// @param message shown behind `Error: `; nothing is shown when it is empty
  public ToolException(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  public int status() {
    return status;
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
