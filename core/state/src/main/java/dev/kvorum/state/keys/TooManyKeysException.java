package dev.kvorum.state.keys;

import dev.kvorum.env.ByteSize;
import java.io.IOException;

/// The keys and leases of a database need more memory than its reader may use.
public final class TooManyKeysException extends IOException {
  private static final long serialVersionUID = 1L;

  private final long bytesMax;
  private final long neededBytes;

  public TooManyKeysException(long bytesMax, long neededBytes) {
    super("the keys and leases need more than " + ByteSize.text(bytesMax) + " of memory");
    this.bytesMax = bytesMax;
    this.neededBytes = neededBytes;
  }

  /// The limit that was exceeded.
  public long bytesMax() {
    return bytesMax;
  }

  /// An estimate from the part that was read, above [#bytesMax].
  public long neededBytes() {
    return neededBytes;
  }
}
