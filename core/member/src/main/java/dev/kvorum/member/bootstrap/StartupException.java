package dev.kvorum.member.bootstrap;

import java.io.IOException;

/// The member cannot start with its configuration. Nothing was changed that a retry would need.
public sealed class StartupException extends IOException permits DamagedDataException {
  private static final long serialVersionUID = 1L;

  public StartupException(String message) {
    super(message);
  }
}
