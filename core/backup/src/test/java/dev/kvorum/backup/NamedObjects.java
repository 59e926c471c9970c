package dev.kvorum.backup;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Position;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.env.store.FileStore;
import java.io.IOException;
import java.nio.file.Path;

/// A history of empty objects, for the code that reads only names. Each entry makes the revision of its index.
public final class NamedObjects {
  private final History history = new History(new FileStore(new MemoryDisk(), Path.of("/b")), BackupKeys.NONE, 1, 1);
  private int lastId;

  public History history() {
    return history;
  }

  public ObjectName first() throws IOException {
    return put(new ObjectName(ObjectName.Kind.GAP, 1, 1, new Position(1, 1, 1, 0), ++lastId, 0));
  }

  public ObjectName log(ObjectName previous, long index, long millis) throws IOException {
    return after(previous, ObjectName.Kind.LOG, index, millis);
  }

  public ObjectName snapshot(ObjectName tail) throws IOException {
    return after(tail, ObjectName.Kind.SNAPSHOT, tail.index(), tail.end().timeMillis());
  }

  public ObjectName after(ObjectName previous, ObjectName.Kind kind, long index, long millis) throws IOException {
    long sequence = previous.sequence() + (kind == ObjectName.Kind.SNAPSHOT ? 0 : 1);
    long afterIndex = kind == ObjectName.Kind.LOG ? previous.index() : index;
    Position end = new Position(index, index, index, millis);
    return put(new ObjectName(kind, sequence, afterIndex, end, ++lastId, previous.id()));
  }

  private ObjectName put(ObjectName name) throws IOException {
    history.store().put(history.pathOf(name), 0, out -> {});
    return name;
  }
}
