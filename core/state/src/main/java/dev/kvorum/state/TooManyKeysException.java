package dev.kvorum.state;

import dev.kvorum.env.ByteSize;
import java.io.IOException;

/// The keys and leases of a database need more memory than its reader may use.
public final class TooManyKeysException extends IOException {
  private static final long serialVersionUID = 1L;

  private final long bytesMax;

  public TooManyKeysException(long bytesMax) {
    super("the keys and leases need more than " + ByteSize.text(bytesMax) + " of memory");
    this.bytesMax = bytesMax;
  }

  /// The limit that was exceeded.
  public long bytesMax() {
    return bytesMax;
  }
}
