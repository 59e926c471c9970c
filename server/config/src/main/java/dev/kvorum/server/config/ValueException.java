package dev.kvorum.server.config;

/// A value an operator gave that cannot be what was asked for. The message is etcd's and meant for the operator.
public final class ValueException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String hint;

  public ValueException(String message) {
    this(message, "");
  }

  /// @param hint what to write instead; empty when the message says it
  ValueException(String message, String hint) {
    super(GoText.shortened(message));
    this.hint = GoText.shortened(hint);
  }

  String hint() {
    return hint;
  }
}
