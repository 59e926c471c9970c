package dev.kvorum.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.backuppb.SegmentHeader;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LargeSegmentTest {
  private static final ObjectName NAME = new ObjectName(ObjectName.Kind.LOG, 2, 4, new Position(5, 0, 3, 1000), 2, 1);
  private static final SegmentHeader HEADER = SegmentHeader.newBuilder().setName(NAME.toString()).build();

  @Test
  void aSegmentWithAHugeEntryIsRead() throws IOException {
    Entry huge = new Entry(EntryType.NORMAL, 1, 5, Bytes.wrap(new byte[9 << 20]));
    ByteBuffer record = ByteBuffer.allocate(LogRecord.sizeOf(huge));
    LogRecord.put(record, huge, 1000, false, 3, 0);
    ObjectStore.Content content =
        out -> {
          HEADER.writeDelimitedTo(out);
          out.write(record.array());
        };

    assertThat(Segment.decode(NAME, content).records().mismatch(record.flip())).isNegative();
    assertThat(Segment.decodeHeader(NAME, content)).isEqualTo(HEADER);
  }

  @Test
  void contentWithoutEndIsRefusedAndNotKept() {
    byte[] zeros = new byte[1 << 20];
    ObjectStore.Content endless =
        out -> {
          while (true) {
            out.write(zeros);
          }
        };

    assertThatThrownBy(() -> Segment.decode(NAME, endless)).hasMessage("is too large for a log segment");
  }

  /// The content is as long as the first number says, and has zeros after the head of a record.
  @ParameterizedTest
  @CsvSource({"2000, 0, 0", "2000, 5, 2000", "400, 5, 9", "400, 6, 400"})
  void aForgedHeaderCostsNoMemory(int mebibytes, long statedIndex, int statedMebibytes) {
    byte[] zeros = new byte[1 << 20];
    AtomicInteger readings = new AtomicInteger();
    ObjectStore.Content forged =
        out -> {
          readings.incrementAndGet();
          HEADER.writeDelimitedTo(out);
          out.write(
              ByteBuffer.allocate(LogRecord.HEAD_BYTES).putInt(statedMebibytes << 20).putLong(statedIndex).array());
          for (int i = 0; i < mebibytes; i++) {
            out.write(zeros);
          }
        };

    assertThatThrownBy(() -> Segment.decode(NAME, forged)).hasMessage("does not hold the entries that its name says");
    assertThat(readings).as("only the second reading keeps all bytes").hasValue(1);
  }
}
