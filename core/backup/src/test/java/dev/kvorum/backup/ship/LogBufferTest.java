package dev.kvorum.backup.ship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.backup.format.Position;
import dev.kvorum.env.Bytes;
import dev.kvorum.raft.Entry;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.keys.Changes;
import dev.kvorum.state.request.Request;
import org.junit.jupiter.api.Test;

class LogBufferTest {
  private static final long MEMORY_BYTES = 1_050_000;
  private static final Request REQUEST = Request.Put.of(Bytes.utf8("k"), Bytes.wrap(new byte[100_000]));
  private static final Bytes PUT = Bytes.wrap(RequestCodec.encode(RequestHeader.of(1), REQUEST));

  private final LogBuffer buffer = new LogBuffer(64 << 20, () -> MEMORY_BYTES, 0, new Position(0, 0, 1, 0));
  private long index;

  private void add(int entries) {
    for (int i = 0; i < entries; i++) {
      index++;
      buffer.add(Entry.normal(1, index, PUT), 0, false, index + 1, Changes.NONE);
    }
  }

  @Test
  void entriesThatAHangingUploadKeepsInMemoryCountAgainstTheLimit() {
    add(4);
    buffer.view(0);
    add(20);
    assertThat(buffer.heldBytes() / PUT.size()).isEqualTo(6);
    buffer.viewsEnded();
    add(20);
    assertThat(buffer.heldBytes() / PUT.size()).isEqualTo(10);
  }
}
