package dev.kvorum.backup.format;

import java.io.IOException;

/// An object is missing or has wrong content. Another attempt to read it would not help.
public final class DamagedObjectException extends IOException {
  private static final long serialVersionUID = 1L;

  public DamagedObjectException(String message) {
    super(message);
  }
}
