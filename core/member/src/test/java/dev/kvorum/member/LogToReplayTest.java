package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.authpb.User;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.bolt.Bolt;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Bucket;
import dev.kvorum.bolt.WriteTx;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Disks;
import dev.kvorum.member.bootstrap.StartupException;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.HardState;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Request;
import dev.kvorum.wal.Wal;
import dev.kvorum.wal.WalOptions;
import dev.kvorum.wal.WalReading;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts on logs that the db is behind of.
class LogToReplayTest {
  private static final AuthRequest ADD_ROOT = new AuthRequest.UserAdd("root", "", null, "aGFzaA==");

  @TempDir Path directory;
  private final Disk disk = Disks.ofThisMachine();

  @BeforeEach
  void aMemberWroteOneKey() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      live.put("guarded", "secret");
    }
  }

  private static final AuthRequest[] GUARDED = {
    ADD_ROOT, new AuthRequest.UserGrantRole("root", "root"), new AuthRequest.Enable()
  };

  @Test
  void whatTheLogGuardsIsGuardedAfterAStart() throws Exception {
    append(GUARDED);
    assertGuarded();
    assertGuarded(); // by the db alone
  }

  @Test
  void whatIsGuardedStaysSoWhenTheDbIsGone() throws Exception {
    append(GUARDED);
    Files.delete(config().dbFile());
    assertGuarded();
  }

  @Test
  void aDatabaseOfTheLeaderBringsItsUsers() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      assertThat(live.all().getCount()).isEqualTo(1);
    }
    storeRoot("root");
    edit(config().dbFile(), "auth", "authEnabled", new byte[] {1});
    BootstrapTest.markAsReceived(config());
    assertGuarded();
  }

  private void assertGuarded() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      assertThatThrownBy(live::all).hasMessage("etcdserver: user name is empty");
      assertThatThrownBy(() -> live.put("more", "v")).hasMessage("etcdserver: user name is empty");
      Caller root = Caller.LOCAL.as(new Login("root", 0));
      Request.Range guarded = Request.Range.of(Bytes.utf8("guarded"), Bytes.EMPTY);
      byte[] answer = LiveMember.ask(reply -> live.member.kv().range(guarded, root, reply));
      assertThat(RangeResponse.parseFrom(answer).getCount()).isEqualTo(1);
    }
  }

  @Test
  void anEntryThatNobodyCanReadStopsTheStartWithEverythingAsItWas() throws Exception {
    appendRaw(new byte[] {1, 2, 3});
    Map<String, byte[]> before = files();
    assertThatThrownBy(() -> LiveMember.start(directory))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("of the log in");
    assertUntouched(before);
  }

  @Test
  void whatEtcd35LeftForItsV2StoreIsPassedOver() throws Exception {
    append(
        new Request.LegacyV2("PUT", "/0/members/8e9e05c52164694d/attributes"),
        new Request.LegacyV2("PUT", "/0/version"),
        put("after"));
    try (LiveMember live = LiveMember.start(directory)) {
      assertThat(live.all().getCount()).isEqualTo(2);
      assertThat(live.member.membership().members().getFirst().name()).isEqualTo("default");
    }
  }

  private static Request put(String key) {
    return Request.Put.of(Bytes.utf8(key), Bytes.utf8("v"));
  }

  private MemberConfig config() {
    return LiveMember.config(directory);
  }

  private Map<String, byte[]> files() throws IOException {
    Map<String, byte[]> all = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        all.put(directory.relativize(path).toString(), Files.readAllBytes(path));
      }
    }
    return all;
  }

  private void assertUntouched(Map<String, byte[]> before) throws IOException {
    Map<String, byte[]> after = files();
    assertThat(after.keySet()).isEqualTo(before.keySet());
    after.forEach((name, bytes) -> assertThat(Arrays.equals(bytes, before.get(name))).as(name).isTrue());
  }

  private long append(Request... requests) throws IOException {
    return append(config().walDir(), requests);
  }

  /// Adds committed entries to the log of a stopped member. @return the last one's index
  static long append(Path walDir, Request... requests) throws IOException {
    List<byte[]> all = new ArrayList<>();
    for (Request request : requests) {
      all.add(RequestCodec.encode(RequestHeader.of(1_000 + all.size()), request));
    }
    return appendRaw(walDir, all);
  }

  private void appendRaw(byte[] data) throws IOException {
    appendRaw(config().walDir(), List.of(data));
  }

  private static long appendRaw(Path walDir, List<byte[]> all) throws IOException {
    Disk disk = Disks.ofThisMachine();
    List<WalSnapshot> marks = WalReading.validSnapshots(disk, walDir);
    Wal.Opened log = Wal.open(disk, walDir, marks.getLast(), WalOptions.DEFAULT);
    try (Wal wal = log.wal()) {
      HardState state = log.hardState();
      List<Entry> entries = new ArrayList<>();
      long index = wal.lastIndex();
      for (byte[] data : all) {
        index++;
        entries.add(Entry.normal(state.term(), index, Bytes.wrap(data)));
      }
      wal.append(new HardState(state.term(), state.vote(), index), entries);
      wal.sync();
      return index;
    }
  }

  private void storeRoot(String role) throws IOException {
    User root = User.newBuilder().setName(ByteString.copyFromUtf8("root")).addRoles(role).build();
    edit(config().dbFile(), "authUsers", "root", root.toByteArray());
  }

  private void edit(Path db, String bucket, String key, byte[] value) throws IOException {
    try (Bolt bolt = Bolt.open(disk, db, BoltOptions.defaults());
        WriteTx tx = bolt.beginWrite()) {
      Bucket target = tx.createBucketIfAbsent(Bytes.utf8(bucket).array());
      target.put(Bytes.utf8(key).array(), value);
      tx.commit();
    }
  }
}
