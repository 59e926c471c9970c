package dev.kvorum.env;

import java.io.IOException;
import java.nio.file.Path;

/// The bytes on disk differ from what was written. Names the file and the offset in bytes.
public final class CorruptionException extends IOException {
  private static final long serialVersionUID = 1L;

  private final transient Path file;
  private final long offset;
  private final String what;

  public CorruptionException(Path file, long offset, String what) {
    super(what + " (" + file + " at offset " + offset + ")");
    this.file = file;
    this.offset = offset;
    this.what = what;
  }

  public Path file() {
    return file;
  }

  public long offset() {
    return offset;
  }

  /// What is wrong, without the place.
  public String what() {
    return what;
  }
}
