package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Disks;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.HardState;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.testing.Ports;
import dev.kvorum.wal.Wal;
import dev.kvorum.wal.WalOptions;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member of three, and the others are gone. That the survivor then serves, see `interop/go/cluster`.
class RecoveryTest {
  @TempDir
  private Path directory;

  private ServerSocket other;
  private Path data;

  @BeforeEach
  void foundThree() throws Exception {
    other = new ServerSocket(Ports.reserve(), 1, InetAddress.getLoopbackAddress());
    data = directory.resolve("data");
    String url = "http://127.0.0.1:";
    String own = url + Ports.reserve();
    Run restored =
        Run.of(
            "snapshot", "restore", SavedDb.write(directory.resolve("saved.db"), 5), "--data-dir", data, "--name=a",
            "--initial-cluster=a=" + own + ",b=" + url + other.getLocalPort() + ",c=" + url + Ports.reserve(),
            "--initial-advertise-peer-urls=" + own);
    assertThat(restored.err()).isEmpty();
  }

  /// What a follower holds and has not heard to be committed, though the client has its answer.
  private void receive(long index, String key) throws Exception {
    MemberConfig member = MemberConfig.of("a", data);
    var mark = Wal.validSnapshots(Disks.preferLinux(), member.walDir()).getLast();
    Wal.Opened log = Wal.open(Disks.preferLinux(), member.walDir(), mark, WalOptions.DEFAULT);
    byte[] put = RequestCodec.encode(RequestHeader.of(index), SavedDb.put(key, "value"));
    log.wal().append(HardState.EMPTY, List.of(Entry.normal(1, index, dev.kvorum.env.Bytes.wrap(put))));
    log.wal().sync();
    log.wal().close();
  }

  @Test
  void theSurvivorIsAloneAndHoldsAllItEverReceived() throws Exception {
    other.close();
    receive(4, "last");
    Run recovered = Run.of("recover", "--data-dir", data);
    assertThat(recovered.err()).isEmpty();
    assertThat(recovered.out()).startsWith("a (").contains("holds all up to revision 7.", "Removed: ", "b (", "c (");
    assertThat(Run.of("recover", "--data-dir", data).out())
        .contains("is alone in its cluster already, and holds all up to revision 7.");
  }

  @Test
  void nothingIsChangedWhileAnotherMemberAnswers() throws Exception {
    Run refused = Run.of("recover", "--data-dir", data);
    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.err()).contains("These answer: b (", " at http://127.0.0.1:" + other.getLocalPort());
    other.close();
    assertThat(Run.of("recover", "--data-dir", data).out()).contains("is a cluster of its own now");
  }

  @Test
  void whoInsistsIsObeyed() throws Exception {
    assertThat(Run.of("recover", "--data-dir", data, "--force").out()).contains("is a cluster of its own now");
    other.close();
  }

  @Test
  void aMemberInUseIsLeftAlone() throws Exception {
    MemberConfig member = MemberConfig.of("a", data);
    try (var inUse = dev.kvorum.bolt.Bolt.open(
        Disks.preferLinux(), member.dbFile(), dev.kvorum.bolt.BoltOptions.defaults())) {
      assertThat(inUse.openReaders()).isZero();
      for (String command : List.of("recover", "defrag")) {
        assertThat(Run.of(command, "--data-dir", data, "--timeout=1ms").err()).contains("is in use");
      }
    }
    other.close();
  }
}
