package dev.kvorum.backup.format;

import java.io.IOException;

/// An object's encryption does not fit the key file, or the lack of one.
public final class WrongKeyException extends IOException {
  private static final long serialVersionUID = 1L;

  WrongKeyException(String message) {
    super(message);
  }
}
