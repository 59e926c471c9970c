package dev.kvorum.cli;

/// A text that is not the value it should be. The message is Go's, and meant for the user.
public final class BadValueException extends Exception {
  private static final long serialVersionUID = 1L;

  public BadValueException(String message) {
    super(message, null, false, false);
  }
}
