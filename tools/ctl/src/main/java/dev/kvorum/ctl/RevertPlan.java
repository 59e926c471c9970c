package dev.kvorum.ctl;

import dev.kvorum.client.Bytes;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/// The writes that `revert` has shown. They are stored, because the server may compact their source while the user
/// reads the plan.
///
/// The writes that add nothing come first. So if the result fits a quota, each step towards it does.
final class RevertPlan implements AutoCloseable {
  private final Spool spool;
  private long size;

  /// @param modRevision which the key must still have; 0 if the key must still be absent
  record Write(Bytes key, long modRevision, boolean isDeletion, Bytes value, long lease) {}

  RevertPlan(Path directory) {
    this.spool = new Spool(directory);
  }

  long size() {
    return size;
  }

  /// @param grows whether it creates the key or makes its value longer
  void add(Write write, boolean grows) throws IOException {
    spool.add(grows ? 1 : 0).add(write.key()).add(write.modRevision()).add(write.isDeletion() ? 1 : 0);
    spool.add(write.value()).add(write.lease());
    size++;
  }

  /// Call it after the last [#add].
  void forEach(Consumer<Write> visitor) throws IOException {
    forEach(false, visitor);
    forEach(true, visitor);
  }

  private void forEach(boolean growing, Consumer<Write> visitor) throws IOException {
    DataInputStream in = spool.read();
    for (long i = 0; i < size; i++) {
      boolean grows = in.readLong() == 1;
      Write write =
          new Write(Spool.readBytes(in), in.readLong(), in.readLong() == 1, Spool.readBytes(in), in.readLong());
      if (grows == growing) {
        visitor.accept(write);
      }
    }
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
