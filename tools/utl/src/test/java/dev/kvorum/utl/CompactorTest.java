package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Disks;
import dev.kvorum.raft.Entry;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.request.Request;
import dev.kvorum.wal.Wal;
import dev.kvorum.wal.WalOptions;
import dev.kvorum.wal.WalReading;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// That the right revisions go, see `LongHistoryTest` and `interop/go/shapes`.
class CompactorTest {
  private static final String ALONE = "a=http://127.0.0.1:1";

  @TempDir
  private Path directory;

  /// A member at revision 11.
  private Path restore(String cluster) throws Exception {
    Path data = directory.resolve("data");
    Run restored =
        Run.of(
            "snapshot", "restore", SavedDb.write(directory.resolve("saved.db"), 10), "--data-dir", data, "--name=a",
            "--initial-cluster=" + cluster, "--initial-advertise-peer-urls=http://127.0.0.1:1");
    assertThat(restored.status()).isZero();
    return data;
  }

  @Test
  void aLoneMemberIsCompactedAtARevisionOfItsHistoryOrAtTheNewest() throws Exception {
    Path data = restore(ALONE);
    assertThat(Run.of("compact", "--data-dir", data, "--rev", "5").out()).contains("Compacted at revision 5,");
    assertThat(Run.of("compact", "--data-dir", data, "--rev", "4").err()).contains("has been compacted");
    assertThat(Run.of("compact", "--data-dir", data, "--rev", "12").err()).contains("only up to revision 11");
    assertThat(Run.of("compact", "--data-dir", data, "--rev=-1").err()).contains("must not be negative");
    assertThat(Run.of("compact", "--data-dir", data).out()).contains("Compacted at revision 11,");
    assertThat(Run.of("hashkv", data.resolve("member/snap/db"), "-w=json").out()).contains("\"compactRevision\":11");
  }

  @Test
  void aMemberOfAClusterNeedsTheRevision() throws Exception {
    Path data = restore(ALONE + ",b=http://127.0.0.1:2");
    assertThat(Run.of("compact", "--data-dir", data).err()).contains("up to revision 11. Stop all members");
    assertThat(Run.of("compact", "--data-dir", data, "--rev", "11").status()).isZero();
  }

  @Test
  void aRevisionStaysThatATransactionInTheLogHasYetToRead() throws Exception {
    Path data = restore(ALONE);
    Request.Range old = Request.Range.at(Bytes.utf8("key1"), Bytes.EMPTY, 4);
    Request.Put put = Request.Put.of(Bytes.utf8("k"), Bytes.EMPTY);
    byte[] txn = RequestCodec.encode(RequestHeader.of(1), new Request.Txn(List.of(), List.of(old, put), List.of()));
    Disk disk = Disks.preferLinux();
    Path log = data.resolve("member/wal");
    Wal.Opened opened = Wal.open(disk, log, WalReading.findStart(disk, log).snapshot(), WalOptions.DEFAULT);
    try (Wal wal = opened.wal()) {
      wal.append(opened.hardState(), List.of(Entry.normal(1, 2, Bytes.wrap(txn))));
      wal.sync();
    }

    assertThat(Run.of("compact", "--data-dir", data, "--rev", "5").err()).contains("only up to revision 4");
    assertThat(Run.of("compact", "--data-dir", data).out()).contains("Compacted at revision 4,");
  }
}
