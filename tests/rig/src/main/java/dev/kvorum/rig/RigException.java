package dev.kvorum.rig;

/// A process has ended, or has not done what the caller needs.
public final class RigException extends RuntimeException {
  public RigException(String message) {
    super(message);
  }
}
