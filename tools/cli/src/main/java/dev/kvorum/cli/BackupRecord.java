package dev.kvorum.cli;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// What `etcdutl` reads from a backup for `etcdctl`, which does not contain the storage code. The records pass through
/// a pipe between two programs of the same build, so their encoding may change in any release.
///
/// @param timeMillis 0 if it is unknown
public record BackupRecord(Kind kind, long firstRevision, long lastRevision, long timeMillis, byte[] content) {
  /// The hidden command of `etcdutl` that writes the records.
  public static final String COMMAND = "backup-records";

  private static final int HEADER_BYTES = 1 + 3 * Long.BYTES + Integer.BYTES;
  private static final Kind[] KINDS = Kind.values();

  /// What the content is.
  public enum Kind {
    /// The name of a history.
    HISTORY,
    /// An `mvccpb.KeyValue`.
    PUT,
    /// An `mvccpb.KeyValue` with only the key and the revision.
    DELETE,
    /// The reason why the revisions are not available.
    GAP
  }

  public void writeTo(Output out) {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).put((byte) kind.ordinal());
    header.putLong(firstRevision).putLong(lastRevision).putLong(timeMillis).putInt(content.length);
    out.bytes(header.array()).bytes(content);
  }

  /// @return null at the end of the stream
  /// @throws java.io.EOFException if the stream ends within a record
  public static @Nullable BackupRecord read(DataInputStream in) throws IOException {
    int kind = in.read();
    if (kind < 0) {
      return null;
    }
    if (kind >= KINDS.length) {
      throw new IOException("unexpected output of etcdutl; does KVORUM_JAVA_OPTS make the JVM write to stdout?");
    }
    BackupRecord record =
        new BackupRecord(KINDS[kind], in.readLong(), in.readLong(), in.readLong(), new byte[in.readInt()]);
    in.readFully(record.content);
    return record;
  }
}
