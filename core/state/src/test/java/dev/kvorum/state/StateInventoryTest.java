package dev.kvorum.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Disks;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.TooManyKeysException;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.nio.file.Path;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The memory for the work is so small that each census needs many passes.
class StateInventoryTest {
  private static final int KEYS = 3_000;
  private static final long WORK_BYTES = 30_000;

  private final Disk disk = Disks.preferLinux();
  private Path file;

  /// Each third key has a lease, and each tenth is deleted.
  @BeforeEach
  void fill(@TempDir Path directory) throws IOException {
    file = directory.resolve("db");
    try (StateRig rig = new StateRig(file)) {
      rig.apply(new Request.LeaseGrant(60, 7));
      for (int i = 0; i < KEYS; i++) {
        rig.put("key/" + i * 7_919 % KEYS, "value", i % 3 == 0 ? 7 : 0);
      }
      for (int i = 0; i < KEYS; i += 10) {
        rig.apply(new Request.DeleteRange(Bytes.utf8("key/" + i * 7_919 % KEYS), Bytes.EMPTY, false));
      }
      rig.commit();
    }
  }

  private StateInventory read(long heapBytesMax) throws IOException {
    return StateInventory.read(disk, file, WORK_BYTES, heapBytesMax);
  }

  @Test
  void itCountsWhatAMemberWouldLoad() throws IOException {
    StateInventory inventory = read(Long.MAX_VALUE);
    assertThat(inventory.leases()).isEqualTo(1);
    assertThat(inventory.keys().keys()).isEqualTo(2_700);
    assertThat(inventory.keys().leasedKeys()).isEqualTo(900);
    try (StateMachine machine = StateMachine.open(disk, file, StateOptions.defaults())) {
      assertThat(inventory.keys().revision()).isEqualTo(machine.keys().currentRevision());
      assertThat(inventory.keys().heapBytes())
          .isCloseTo(machine.keyBytes(), Percentage.withPercentage(30));
    }
  }

  @Test
  void theRecordThatHasRaisedTheRevisionIsNoKey() throws IOException {
    try (Refounding state = Refounding.begin(disk, file, BoltOptions.defaults())) {
      state.skipTo(1_000_000_000);
      state.commit();
    }
    assertThat(read(Long.MAX_VALUE).keys().keys()).isEqualTo(2_700);
  }

  @Test
  void keysThatDoNotFitAreRefused() throws IOException {
    long neededBytes = read(Long.MAX_VALUE).keys().heapBytes();
    assertThatThrownBy(() -> read(neededBytes / 2)).isInstanceOf(TooManyKeysException.class);
  }

  @Test
  void revokingTheLeasesLeavesOnlyTheKeysWithoutOne() throws IOException {
    read(Long.MAX_VALUE).revokeLeases(disk, file, WORK_BYTES);
    try (StateMachine machine = StateMachine.open(disk, file, StateOptions.defaults());
        KvView keys = machine.view()) {
      assertThat(machine.leases().count()).isZero();
      assertThat(keys.count(KeyRange.all(), 0)).isEqualTo(1_800);
    }
  }
}
