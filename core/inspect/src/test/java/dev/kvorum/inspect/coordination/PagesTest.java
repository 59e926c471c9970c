package dev.kvorum.inspect.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.inspectpb.Contender;
import dev.kvorum.api.inspectpb.LeaseInfo;
import dev.kvorum.api.inspectpb.LeasesRequest;
import dev.kvorum.api.inspectpb.LeasesResponse;
import dev.kvorum.api.inspectpb.LockInfo;
import dev.kvorum.api.inspectpb.LocksRequest;
import dev.kvorum.api.inspectpb.LocksResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disks;
import dev.kvorum.member.request.Login;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.PermissionCheck;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.lease.LeasesView;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.AuthRequest.Permission;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.SeededTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The pages of locks and leases, on a state machine without a member.
class PagesTest {
  private static final LocksRequest ALL = LocksRequest.getDefaultInstance();

  @AutoClose private StateMachine state;
  private long index;
  private Login login = Login.MEMBER;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    state = StateMachine.open(Disks.ofThisMachine(), directory.resolve("db"), StateOptions.defaults());
  }

  @Test
  void theOldestContenderHoldsALock() throws IOException {
    contend("a", 0xc, -0xb, Long.MIN_VALUE, 0xa);
    put("a/c", "", 0xc);
    put("vote/1", "candidate", 1);
    for (String other : List.of("b/2", "c/01", "d/-1", "e1", "1", "f/")) {
      put(other, "", 1);
    }
    put("g/0", "", 0);
    assertThat(locks()).containsExactly("a: a/c [a/-b, a/-8000000000000000, a/a]", "vote: vote/1 []");
    assertThat(page(ALL).getLocksList()).extracting(LockInfo::getIsElection).containsExactly(false, true);
    assertThat(page(ALL.toBuilder().setPrefix(text("v")).build()).getLocksList()).hasSize(1);
  }

  @Test
  void anOlderKeyUnderItsNameBlocksALock() throws IOException {
    contend("a/b", 1);
    contend("a", 2);
    put("c/config", "", 0);
    contend("c", 3);
    assertThat(locks()).containsExactly("a: after a/b/1 [a/2]", "a/b: a/b/1 []", "c: after c/config [c/3]");
  }

  @Test
  void readersShareALockUpToTheFirstWriter() throws IOException {
    contend("a/read", 1, 2);
    contend("a/write", 3);
    contend("a/read", 4);
    assertThat(locks()).containsExactly("a/read: a/read/1 [a/read/2, a/read/4]", "a/write: after a/read/1 [a/write/3]");
    assertThat(page(ALL).getLocks(0).getSharingCount()).isOne();
    apply(new Request.LeaseRevoke(1));
    apply(new Request.LeaseRevoke(2));
    assertThat(locks()).containsExactly("a/read: after a/write/3 [a/read/4]", "a/write: a/write/3 []");
  }

  @Test
  void aViewOfTheLeasesDoesNotChangeAndWorksWithNewerKeys() throws IOException {
    contend("a", 1);
    LeasesView old = state.leases().view();
    long revision = state.keys().currentRevision();
    apply(new Request.LeaseRevoke(1));
    contend("a", 2, 3);
    assertThat(old.all().map(lease -> lease.id() + " " + old.visitKeys(lease, Bytes.EMPTY, key -> false).toUtf8()))
        .containsExactly("1 a/1");
    assertThat(summary(page(ALL, LockPage.STEPS_MAX, old, revision).getLocks(0))).isEqualTo("a: a/2 [a/3]");
  }

  @SeededTest
  void pagesOfAnySizeHaveEachLockOnce(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    List<String> names = List.of("", "a", "a/", "a/2", "a/2/4", "a/z", "a.", "a0", "b");
    List<String> byAge = new ArrayList<>();
    for (int lease = 1; lease < 120; lease++) {
      String name = names.get(random.nextInt(names.size()));
      contend(name, lease);
      byAge.add(name + "/" + Integer.toHexString(lease));
      if (byAge.size() > 10) {
        apply(Request.DeleteRange.of(Bytes.utf8(byAge.remove(random.nextInt(10))), Bytes.EMPTY));
      }
      List<String> expected = new ArrayList<>();
      for (String each : names) {
        List<String> under = byAge.stream().filter(key -> key.startsWith(each + "/")).toList();
        List<String> own = new ArrayList<>(under);
        own.removeIf(key -> key.lastIndexOf('/') != each.length());
        if (!own.isEmpty()) {
          boolean isHeld = own.remove(under.getFirst());
          expected.add(each + (isHeld ? ": " : ": after ") + under.getFirst() + " " + own);
        }
      }
      assertThat(locks(random.nextInt(1, 4), random.nextInt(1, 200))).containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  @Test
  void aLockThatChangesHandsBetweenPagesIsListed() throws IOException {
    contend("a", 1);
    contend("b", 9);
    ByteString next = page(ALL.toBuilder().setLimit(1).build()).getNext();
    apply(new Request.LeaseRevoke(9));
    contend("b", 2);
    assertThat(summary(page(ALL.toBuilder().setStart(next).build()).getLocks(0))).isEqualTo("b: b/2 []");
  }

  @Test
  void aUserSeesOnlyLocksThatAreWhollyReadable() throws IOException {
    contend("a", 1, 2);
    contend("b", 3, 4);
    contend("c/write", 5);
    contend("c/read", 6);
    contend("secret", 7);
    signInToRead("a/", "b/4", "c/read/");
    assertThat(locks(1, 1)).containsExactly("a: a/1 [a/2]");
    assertThat(page(ALL.toBuilder().setLimit(1).build()).getNext()).isEmpty();
  }

  @Test
  void largeKeysAndLongQueuesGiveSmallAnswers() throws IOException {
    String name = "n".repeat(600_000);
    put(name + "/1", "v".repeat(600_000), 1);
    put(name + "x", "", 1);
    contend("queue", LongStream.range(2, 32).toArray());
    LocksResponse page = page(ALL);
    assertThat(page.getSerializedSize()).isLessThan(4096);
    assertThat(page.getLocksList()).extracting(LockInfo::getIsTruncated).containsExactly(true, false);
    assertThat(page.getLocks(1).getWaitersList()).hasSize(10);
    assertThat(page.getLocks(1).getWaiterCount()).isEqualTo(29);
    assertThat(leases(0, 100, ByteString.EMPTY).getSerializedSize()).isLessThan(4096);
    LeasesResponse first = leases(1, 100, ByteString.EMPTY);
    assertThat(first.getLeases(0).getKeysList()).containsExactly(text(name + "/1"));
    assertThat(leases(1, 100, first.getNext()).getLeases(0).getKeysList()).containsExactly(text(name + "x"));
  }

  @Test
  void leasesArePagedById() throws IOException {
    for (long id = 1201; id > -1200; id -= 2) {
      apply(new Request.LeaseGrant(60, id));
    }
    List<Long> ids = new ArrayList<>();
    LeasesResponse page = LeasesResponse.getDefaultInstance();
    do {
      page = leases(0, 500, page.getNext());
      assertThat(page.getTotal()).isEqualTo(1201);
      page.getLeasesList().forEach(lease -> ids.add(lease.getId()));
    } while (!page.getNext().isEmpty());
    assertThat(ids).hasSize(1201).isSorted().doesNotHaveDuplicates();
    assertThatThrownBy(() -> leases(0, 1, text("x"))).hasMessageContaining("start must be");
    assertThatThrownBy(() -> leases(2, 1, ByteString.EMPTY)).hasMessageContaining("lease not found");
  }

  @Test
  void aUserSeesNoMoreLeasesThanEtcdReveals() throws IOException {
    contend("a", 1, 2);
    apply(new Request.LeaseGrant(60, 3));
    signInToRead("a/");
    assertThat(leases(0, 1, ByteString.EMPTY).getTotal()).isEqualTo(3);
    contend("secret", 2, 4);
    LeasesResponse page = leases(0, 1, ByteString.EMPTY);
    assertThat(page.getLeasesList()).extracting(LeaseInfo::getId).containsExactly(1L);
    assertThat(page.getTotal()).isOne();
    assertThat(page.getNext()).isEmpty();
    assertThatThrownBy(() -> leases(2, 1, ByteString.EMPTY)).hasMessageContaining("permission denied");
    login = new Login("ann", 1);
    assertThatThrownBy(() -> leases(0, 1, ByteString.EMPTY)).hasMessage(EtcdError.AUTH_OLD_REVISION.message());
  }

  private void apply(Request request) throws IOException {
    RequestHeader header = new RequestHeader(++index, "root", state.auth().view().revision());
    assertThat(state.applier().apply(index, 1, header, request, true).refusal()).isNull();
  }

  private void put(String key, String value, long lease) throws IOException {
    if (lease != 0 && !state.leases().contains(lease)) {
      apply(new Request.LeaseGrant(60, lease));
    }
    apply(new Request.Put(Bytes.utf8(key), Bytes.utf8(value), lease, false, false, false));
  }

  private void contend(String name, long... leases) throws IOException {
    for (long lease : leases) {
      put(name + "/" + Long.toString(lease, 16), "", lease);
    }
  }

  private void signInToRead(String... prefixes) throws IOException {
    for (String name : List.of("root", "ann")) {
      apply(new AuthRequest.UserAdd(name, "", new AuthRequest.UserAdd.Options(true), ""));
      apply(new AuthRequest.RoleAdd(name));
      apply(new AuthRequest.UserGrantRole(name, name));
    }
    for (String prefix : prefixes) {
      Bytes end = Objects.requireNonNull(KeyRange.prefix(Bytes.utf8(prefix)).end());
      apply(new AuthRequest.RoleGrantPermission("ann", new Permission(Permission.READ, Bytes.utf8(prefix), end)));
    }
    apply(new AuthRequest.Enable());
    login = new Login("ann", 0);
  }

  private LeasesResponse leases(long id, int limit, ByteString start) {
    LeasesRequest request = LeasesRequest.newBuilder().setId(id).setStart(start).build();
    return new LeasePage(state.leases().view(), state.auth().view(), login, limit).read(request).build();
  }

  private List<String> locks() throws IOException {
    return locks(100, LockPage.STEPS_MAX);
  }

  private List<String> locks(int limit, long stepsMax) throws IOException {
    List<String> all = new ArrayList<>();
    LocksResponse page = LocksResponse.getDefaultInstance();
    do {
      LocksRequest request = ALL.toBuilder().setLimit(limit).setStart(page.getNext()).build();
      page = page(request, stepsMax, state.leases().view(), state.keys().currentRevision());
      assertThat(page.getLocksCount()).isLessThanOrEqualTo(limit);
      assertThat(page.getNext().toStringUtf8()).doesNotContain("secret");
      page.getLocksList().forEach(lock -> all.add(summary(lock)));
    } while (!page.getNext().isEmpty());
    return all;
  }

  private LocksResponse page(LocksRequest request) throws IOException {
    return page(request, LockPage.STEPS_MAX, state.leases().view(), state.keys().currentRevision());
  }

  private LocksResponse page(LocksRequest request, long stepsMax, LeasesView leases, long revision) throws IOException {
    state.keys().publish();
    AuthView rights = state.auth().view();
    PermissionCheck user = new PermissionCheck(rights, login.in(rights), PermissionCheck.Attached.UNKNOWN);
    try (KvView view = state.view()) {
      return new LockPage(new LockKeys(view, leases, revision), request, stepsMax).read(user::readableParts).build();
    }
  }

  private static String summary(LockInfo lock) {
    Function<Contender, String> key = contender -> contender.getKey().toStringUtf8();
    String first = lock.hasHolder() ? key.apply(lock.getHolder()) : "after " + key.apply(lock.getBlocker());
    return lock.getName().toStringUtf8() + ": " + first + " " + lock.getWaitersList().stream().map(key).toList();
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
