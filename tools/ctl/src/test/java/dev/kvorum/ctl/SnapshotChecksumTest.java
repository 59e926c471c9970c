package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.cli.ToolException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotChecksumTest {
  private static byte[] snapshot() throws Exception {
    byte[] pages = new byte[4096];
    new Random(1).nextBytes(pages);
    byte[] whole = Arrays.copyOf(pages, pages.length + 32);
    System.arraycopy(MessageDigest.getInstance("SHA-256").digest(pages), 0, whole, pages.length, 32);
    return whole;
  }

  private static void read(byte[] snapshot, int piece) throws ToolException {
    SnapshotChecksum checksum = new SnapshotChecksum();
    for (int at = 0; at < snapshot.length; at += piece) {
      checksum.add(Arrays.copyOfRange(snapshot, at, Math.min(snapshot.length, at + piece)));
    }
    checksum.require(snapshot.length);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 31, 32, 33, 1000, 4096, 5000})
  void aWholeSnapshotIsTakenInPiecesOfAnySize(int piece) throws Exception {
    byte[] snapshot = snapshot();
    assertThatCode(() -> read(snapshot, piece)).doesNotThrowAnyException();
  }

  @Test
  void oneFlippedBitIsNoticed() throws Exception {
    byte[] snapshot = snapshot();
    snapshot[1234] ^= 1;
    assertThatThrownBy(() -> read(snapshot, 100)).hasMessageContaining("damaged on its way");
  }

  @Test
  void oneThatWasCutOffIsNoticed() throws Exception {
    byte[] snapshot = Arrays.copyOf(snapshot(), 4096);
    assertThatThrownBy(() -> read(snapshot, 100)).hasMessage("sha256 checksum not found [bytes: 4096]");
  }
}
