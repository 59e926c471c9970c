package dev.kvorum.rig;

/// A process or a cluster did not do what the caller waited for.
public final class RigException extends RuntimeException {
  public RigException(String message) {
    super(message);
  }
}
