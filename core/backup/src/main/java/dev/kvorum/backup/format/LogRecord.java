package dev.kvorum.backup.format;

import dev.kvorum.env.Bytes;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.keys.Changes;
import dev.kvorum.state.keys.Event;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/// A committed entry, with the result that it had on the member that shipped it. A view of the encoded bytes.
public record LogRecord(ByteBuffer bytes) {
  /// The revision of an entry that was already in the database when the member started.
  public static final long UNKNOWN = 0;

  private static final int INDEX = 4;
  private static final int TERM = 12;
  private static final int TIME = 20;
  private static final int REVISION = 28;
  private static final int HASH = 36;
  private static final int TYPE = 40;
  private static final int DATA = 41;
  private static final int LATE = 2;
  private static final int HASHED_EVENTS_MAX = 256;
  private static final List<EntryType> TYPES = List.of(EntryType.NORMAL, EntryType.CONF_CHANGE);

  static final int HEAD_BYTES = DATA;

  /// No member accepts a request above 512 MiB.
  private static final int DATA_BYTES_MAX = 513 << 20;

  /// The size that the head at `position` gives its record; -1 unless that can be the record of entry `index`.
  static int statedSize(ByteBuffer source, int position, long index) {
    int bytes = source.getInt(position);
    return source.getLong(position + INDEX) == index && bytes >= 0 && bytes <= DATA_BYTES_MAX ? DATA + bytes : -1;
  }

  public static int sizeOf(Entry entry) {
    return DATA + entry.data().size();
  }

  public static void put(ByteBuffer target, Entry entry, long timeMillis, boolean isLate, long revision, int hash) {
    target.putInt(entry.data().size()).putLong(entry.index()).putLong(entry.term());
    target.putLong(timeMillis).putLong(revision).putInt(hash);
    target.put((byte) (entry.type().ordinal() | (isLate ? LATE : 0))).put(entry.data().array());
  }

  /// Takes the record at the position of `source`.
  ///
  /// @throws IndexOutOfBoundsException if `source` ends before the record does, or the record's type is unknown
  public static LogRecord next(ByteBuffer source) {
    int start = source.position();
    int size = DATA + Objects.checkIndex(source.getInt(start), source.remaining());
    LogRecord record = new LogRecord(source.slice(start, size));
    record.type();
    source.position(start + size);
    return record;
  }

  /// Of a large deletion, only the number of keys counts, because its events are not in memory.
  public static int hashOf(Changes changes) {
    int count = changes.puts() + changes.deletes();
    if (count == 0 || count > HASHED_EVENTS_MAX) {
      return count;
    }
    CRC32C crc = new CRC32C();
    for (Event event : changes.events()) {
      crc.update(event.kv());
    }
    return (int) crc.getValue();
  }

  public long index() {
    return bytes.getLong(INDEX);
  }

  /// When the member applied the entry.
  public long timeMillis() {
    return bytes.getLong(TIME);
  }

  /// Whether the member was catching up after its start, so that the entry can be much older than its time.
  public boolean isLate() {
    return (bytes.get(TYPE) & LATE) != 0;
  }

  private EntryType type() {
    return TYPES.get(bytes.get(TYPE) & ~LATE);
  }

  public long revision() {
    return bytes.getLong(REVISION);
  }

  /// See [#hashOf]. Without meaning if the revision is unknown.
  public int hash() {
    return bytes.getInt(HASH);
  }

  /// False for a change of the members, and for the empty entry of a new leader.
  public boolean isRequest() {
    return type() == EntryType.NORMAL && bytes.limit() > DATA;
  }

  public Entry entry() {
    byte[] data = new byte[bytes.limit() - DATA];
    bytes.get(DATA, data);
    return new Entry(type(), bytes.getLong(TERM), index(), Bytes.wrap(data));
  }

  public Position position() throws IOException {
    long requestId = isRequest() ? RequestCodec.decode(entry().data().array()).header().id() : 0;
    return new Position(index(), requestId, revision(), timeMillis());
  }
}
