package dev.kvorum.bolt;

import dev.kvorum.env.CorruptionException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Where the [Checksums] of a database are saved.
///
/// @param database the final path of the database. A copy under another path saves nothing until it is renamed
public record ChecksumOptions(Path file, Path database, Content content) {
  /// What the owner of the database knows about its records. Both methods may be given damaged bytes.
  public interface Content {
    /// A number that two different histories of the database rarely share, or 0 if the state has none.
    long version(Tx state) throws CorruptionException;

    /// The name of a record for a message, or null to leave the record out.
    ///
    /// @param value only the beginning of a long value
    @Nullable String name(byte[] key, byte[] value);
  }
}
