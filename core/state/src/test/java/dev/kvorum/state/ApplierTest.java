package dev.kvorum.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.state.backend.UnappliableException;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.StoredKv;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import dev.kvorum.state.schema.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ApplierTest {
  private static final Bytes ZERO = Bytes.wrap(new byte[1]);
  private static final AlarmMember NOSPACE = new AlarmMember(7, AlarmType.NOSPACE);

  @TempDir Path directory;
  @AutoClose private StateRig rig;

  @BeforeEach
  void open() throws IOException {
    rig = new StateRig(directory.resolve("db"));
  }

  private static Bytes b(String text) {
    return Bytes.utf8(text);
  }

  private static Request.Put put(String key, String value) {
    return Request.Put.of(b(key), b(value));
  }

  private static Request.DeleteRange delete(String key) {
    return Request.DeleteRange.of(b(key), Bytes.EMPTY);
  }

  private static Request.Range get(String key) {
    return Request.Range.of(b(key), Bytes.EMPTY);
  }

  private static Request.Txn txn(Op... success) {
    return new Request.Txn(List.of(), List.of(success), List.of());
  }

  private static Request.Alarm alarm(Request.Alarm.Action action, AlarmType type) {
    return new Request.Alarm(action, 7, type);
  }

  private Response answer(Request request) throws IOException {
    ApplyOutcome outcome = rig.apply(request);
    assertThat(outcome.refusal()).isNull();
    return Objects.requireNonNull(outcome.response());
  }

  private EtcdError refusal(Request request) throws IOException {
    return Objects.requireNonNull(Objects.requireNonNull(rig.apply(request).refusal()).error());
  }

  private String value(String key) throws IOException {
    Response.Range range = (Response.Range) answer(get(key));
    return range.kvs().length == 0 ? "-" : StoredKv.decode(range.kvs()[0]).value().toUtf8();
  }

  // ---- Puts and deletions ----

  @Test
  void aPutIsOneRevisionAndOneEvent() throws IOException {
    ApplyOutcome outcome = rig.apply(put("foo", "bar"));
    assertThat(outcome.revision()).isEqualTo(2);
    assertThat(outcome.response()).isEqualTo(new Response.Put(2, null));
    assertThat(outcome.events()).singleElement().satisfies(event -> {
      assertThat(event.type()).isEqualTo(Event.Type.PUT);
      assertThat(event.isCreate()).isTrue();
      assertThat(Bytes.wrap(event.kv())).hasToString("0a03666f6f1002180220012a03626172");
    });
  }

  @Test
  void aPutCanKeepValueOrLeaseAndTellWhatWasThere() throws IOException {
    answer(new Request.LeaseGrant(60, 5));
    rig.put("k", "v1", 5);
    Response.Put kept = (Response.Put) answer(new Request.Put(b("k"), b("v2"), 0, true, false, true));
    assertThat(StoredKv.decode(Objects.requireNonNull(kept.prevKv())).value()).isEqualTo(b("v1"));
    assertThat(keysOf(5)).containsExactly(b("k"));
    answer(new Request.Put(b("k"), Bytes.EMPTY, 0, false, true, false));
    assertThat(value("k")).isEqualTo("v2");
    assertThat(keysOf(5)).isEmpty();
  }

  private List<Bytes> keysOf(long lease) {
    List<Bytes> keys = new ArrayList<>();
    rig.state.leases().forEachKey(Objects.requireNonNull(rig.state.leases().get(lease)), keys::add);
    return keys;
  }

  static Stream<Arguments> refusedPuts() {
    return Stream.of(
        Arguments.of("unknown lease", new Request.Put(b("k"), b("v"), 9, false, false, false),
            EtcdError.LEASE_NOT_FOUND),
        Arguments.of("value of nothing", new Request.Put(b("no"), b(""), 0, false, true, false),
            EtcdError.KEY_NOT_FOUND),
        Arguments.of("lease of nothing", new Request.Put(b("no"), b("v"), 0, false, false, true),
            EtcdError.KEY_NOT_FOUND),
        Arguments.of("lease before key", new Request.Put(b("no"), b(""), 9, false, true, false),
            EtcdError.LEASE_NOT_FOUND));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("refusedPuts")
  void aRefusedPutLeavesNothingButItsIndex(String name, Request.Put put, EtcdError error) throws IOException {
    rig.put("k", "v");
    int before = rig.hash();
    for (Request request : List.of(put, txn(put("a", "1"), put))) {
      assertThat(refusal(request)).isEqualTo(error);
      assertThat(rig.state.keys().currentRevision()).isEqualTo(2);
      assertThat(rig.state.applier().appliedIndex()).isEqualTo(rig.index);
    }
    assertThat(rig.hash()).isEqualTo(before);
    assertThat(rig.state.backend().committedIndex()).isEqualTo(rig.index);
  }

  @Test
  void deletingNothingIsNoRevision() throws IOException {
    rig.put("k", "v");
    assertThat(rig.apply(delete("x")).response()).usingRecursiveComparison()
        .isEqualTo(new Response.DeleteRange(2, 0, new byte[0][]));
    assertThat(rig.state.keys().currentRevision()).isEqualTo(2);
  }

  @Test
  void deletionsTellWhatWasThereInKeyOrder() throws IOException {
    rig.put("b", "2");
    rig.put("a", "1");
    ApplyOutcome outcome = rig.apply(new Request.DeleteRange(b("a"), ZERO, true));
    Response.DeleteRange response = (Response.DeleteRange) Objects.requireNonNull(outcome.response());
    assertThat(response.deleted()).isEqualTo(2);
    assertThat(response.revision()).isEqualTo(4);
    assertThat(Stream.of(response.prevKvs()).map(kv -> StoredKv.decode(kv).key())).containsExactly(b("a"), b("b"));
    assertThat(outcome.events()).extracting(Event::sub).containsExactly(0, 1);
  }

  // ---- Txns ----

  @Test
  void aTxnIsOneRevisionWithSubsInOrder() throws IOException {
    rig.put("k1", "v");
    ApplyOutcome outcome = rig.apply(txn(put("foo2", "x"), put("foo3", "y"), delete("k1")));
    assertThat(outcome.revision()).isEqualTo(3);
    assertThat(outcome.events()).extracting(Event::main).containsExactly(3L, 3L, 3L);
    assertThat(outcome.events()).extracting(Event::sub).containsExactly(0, 1, 2);
    assertThat(outcome.events()).extracting(Event::type)
        .containsExactly(Event.Type.PUT, Event.Type.PUT, Event.Type.DELETE);
  }

  @Test
  void rangesInATxnSeeWhatItDidBefore() throws IOException {
    rig.put("a", "old");
    Response.Txn response = (Response.Txn) answer(txn(get("a"), put("a", "new"), get("a"), delete("a"), get("a")));
    assertThat(response.responses().stream().filter(Response.Range.class::isInstance).map(op -> {
      Response.Range range = (Response.Range) op;
      String seen = range.kvs().length == 0 ? "-" : StoredKv.decode(range.kvs()[0]).value().toUtf8();
      return range.revision() + ":" + seen;
    })).containsExactly("2:old", "3:new", "3:-");
    assertThat(response.revision()).isEqualTo(3);
  }

  @Test
  void aTxnThatChangesNothingIsNoRevision() throws IOException {
    rig.put("a", "1");
    assertThat(((Response.Txn) answer(txn(get("a"), delete("x")))).revision()).isEqualTo(2);
    assertThat(((Response.Txn) answer(txn())).revision()).isEqualTo(2);
    assertThat(rig.state.keys().currentRevision()).isEqualTo(2);
  }

  @Test
  void nestedGuardsAreJudgedOnTheStateBeforeTheTxn() throws IOException {
    Request.Txn nested =
        new Request.Txn(
            List.of(Compare.createRevision(b("a"), Compare.Result.EQUAL, 0)),
            List.of(put("seen", "absent")), List.of(put("seen", "present")));
    Response.Txn response = (Response.Txn) answer(txn(put("a", "1"), nested, nested));
    assertThat(value("seen")).isEqualTo("absent");
    assertThat(response.responses()).element(1).isInstanceOfSatisfying(
        Response.Txn.class, inner -> assertThat(inner.succeeded()).isTrue());
  }

  static Stream<Arguments> guards() {
    Bytes a = b("a");
    Bytes no = b("no");
    return Stream.of(
        // a: created 2, modified 3, version 2, value "v", no lease; b: created 4.
        Arguments.of("version equal", Compare.version(a, Compare.Result.EQUAL, 2), true),
        Arguments.of("version less", Compare.version(a, Compare.Result.LESS, 2), false),
        Arguments.of("created greater", Compare.createRevision(a, Compare.Result.GREATER, 1), true),
        Arguments.of("modified not equal", Compare.modRevision(a, Compare.Result.NOT_EQUAL, 3), false),
        Arguments.of("value equal", Compare.value(a, Compare.Result.EQUAL, b("v")), true),
        Arguments.of("value greater", Compare.value(a, Compare.Result.GREATER, b("u")), true),
        Arguments.of("value as unsigned bytes", Compare.value(a, Compare.Result.LESS, Bytes.wrap(new byte[] {-1})),
            true),
        Arguments.of("lease", Compare.lease(a, Compare.Result.EQUAL, 0), true),
        Arguments.of("absent key is created at 0", Compare.createRevision(no, Compare.Result.EQUAL, 0), true),
        Arguments.of("absent key has version 0", Compare.version(no, Compare.Result.GREATER, 0), false),
        Arguments.of("absent key has no lease", Compare.lease(no, Compare.Result.LESS, 1), true),
        Arguments.of("absent key has no value", Compare.value(no, Compare.Result.EQUAL, b("")), false),
        Arguments.of("absent key's value is not unequal either", Compare.value(no, Compare.Result.NOT_EQUAL, b("x")),
            false),
        Arguments.of("unknown result holds", Compare.version(a, Compare.Result.UNKNOWN, 99), true),
        Arguments.of("unknown result does not make a value", Compare.value(no, Compare.Result.UNKNOWN, b("")), false),
        Arguments.of("unknown target is equal", new Compare(
            Compare.Result.EQUAL, Compare.Target.UNKNOWN, a, Bytes.EMPTY, 0, Bytes.EMPTY), true),
        Arguments.of("every key of a range", Compare.createRevision(a, Compare.Result.GREATER, 1).over(b("c")), true),
        Arguments.of("not every key of a range", Compare.createRevision(a, Compare.Result.GREATER, 2).over(b("c")),
            false),
        Arguments.of("every key from one on", Compare.modRevision(a, Compare.Result.GREATER, 2).over(ZERO), true),
        Arguments.of("an empty range is an absent key", Compare.version(b("x"), Compare.Result.EQUAL, 0).over(b("y")),
            true));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("guards")
  void guardsHoldOrNot(String name, Compare compare, boolean expected) throws IOException {
    rig.put("a", "x");
    rig.put("a", "v");
    rig.put("b", "w");
    Request.Txn txn = new Request.Txn(List.of(compare), List.of(put("r", "yes")), List.of(put("r", "no")));
    assertThat(((Response.Txn) answer(txn)).succeeded()).isEqualTo(expected);
    assertThat(value("r")).isEqualTo(expected ? "yes" : "no");
    Request.Txn readOnly = new Request.Txn(List.of(compare), List.of(get("a")), List.of());
    rig.state.keys().publish();
    try (var view = rig.state.keys().view()) {
      Response.Txn read = KvReader.txn(view, readOnly, use -> {});
      assertThat(read.succeeded()).isEqualTo(expected);
      assertThat(read.responses()).hasSize(expected ? 1 : 0);
      assertThat(read.revision()).isEqualTo(5);
    }
  }

  @Test
  void allGuardsMustHold() throws IOException {
    Compare holds = Compare.version(b("a"), Compare.Result.EQUAL, 0);
    Compare fails = Compare.version(b("a"), Compare.Result.EQUAL, 1);
    assertThat(((Response.Txn) answer(new Request.Txn(List.of(holds, fails), List.of(),
        List.of()))).succeeded()).isFalse();
    assertThat(((Response.Txn) answer(new Request.Txn(List.of(holds, holds), List.of(),
        List.of()))).succeeded()).isTrue();
  }

  @Test
  void aTxnWithAnUnreadableRangeFailsWholeWhetherAnybodyWaitsOrNot() throws IOException {
    for (int i = 0; i < 5; i++) {
      rig.put("a", "" + i);
    }
    answer(new Request.Compact(4, false));
    for (boolean answered : new boolean[] {true, false}) {
      for (var expected : Map.of(3L, EtcdError.COMPACTED, -1L, EtcdError.COMPACTED, 7L,
          EtcdError.FUTURE_REV).entrySet()) {
        Request.Txn txn = txn(put("b", "1"), txn(Request.Range.at(b("a"), Bytes.EMPTY, expected.getKey())));
        ApplyOutcome outcome = rig.apply(txn, answered);
        assertThat(Objects.requireNonNull(outcome.refusal()).error()).isEqualTo(expected.getValue());
        assertThat(outcome.events()).isEmpty();
      }
      assertThat(rig.apply(txn(Request.Range.at(b("a"), Bytes.EMPTY, 4), delete("x")), answered).refusal()).isNull();
    }
    assertThat(rig.state.keys().currentRevision()).isEqualTo(6);
  }

  @Test
  void theBranchThatDoesNotRunIsNotChecked() throws IOException {
    Request.Txn txn =
        new Request.Txn(List.of(), List.of(put("a", "1")), List.of(Request.Range.at(b("a"), Bytes.EMPTY, 99)));
    assertThat(((Response.Txn) answer(txn)).succeeded()).isTrue();
  }

  @Test
  void rangesAreNotReadWhenNobodyWaits() throws IOException {
    rig.put("a", "1");
    Response.Txn response =
        (Response.Txn) Objects.requireNonNull(rig.apply(txn(get("a"), put("b", "2")), false).response());
    assertThat(((Response.Range) response.responses().getFirst()).kvs()).isEmpty();
    assertThat(rig.apply(get("a"), false).response()).isEqualTo(new Response.Done(3));
  }

  /// A restart meets again what once was answered, perhaps with less memory.
  @Test
  void whatWasThereBeforeIsNotHeldWhenNobodyWaits() throws IOException {
    rig.put("a", "1");
    rig.put("b", "1");
    Request.Put put = new Request.Put(b("a"), b("2"), 0, true, false, false);
    Request.DeleteRange delete = new Request.DeleteRange(b("b"), Bytes.EMPTY, true);
    Response.Txn response = (Response.Txn) Objects.requireNonNull(rig.apply(txn(put, delete), false).response());
    assertThat(((Response.Put) response.responses().getFirst()).prevKv()).isNull();
    assertThat(((Response.DeleteRange) response.responses().getLast()).prevKvs()).isEmpty();
  }

  @Test
  void whatKeepsTheValueOfAKeyItsOwnTxnDeletedIsRefusedButKeepsNothingIfEtcdProposedIt() throws IOException {
    rig.put("b", "1");
    Request.Put keeping = new Request.Put(b("b"), Bytes.EMPTY, 0, true, true, true);
    Request.Txn txn = txn(Request.DeleteRange.of(b("a"), ZERO), keeping);
    assertThat(RequestChecks.txn(txn, 128)).isEqualTo(EtcdError.KEY_NOT_FOUND);
    answer(txn);
    assertThat(value("b")).isEmpty();
  }

  /// etcd 14899: a read-only txn that failed left no response, and the code behind it died of that.
  @Test
  void aTxnThatOnlyReadsIsRefusedWhereItsRangeCannotBeRead() throws IOException {
    for (int i = 0; i < 5; i++) {
      rig.put("a", "" + i);
    }
    answer(new Request.Compact(4, false));
    rig.state.keys().publish();
    try (KvView view = rig.state.keys().view()) {
      for (var expected : Map.of(3L, EtcdError.COMPACTED, -1L, EtcdError.COMPACTED, 7L,
          EtcdError.FUTURE_REV).entrySet()) {
        Request.Txn txn = txn(get("a"), Request.Range.at(b("a"), Bytes.EMPTY, expected.getKey()));
        assertThatThrownBy(() -> KvReader.txn(view, txn, use -> {}))
            .isInstanceOfSatisfying(
                EtcdException.class, refusal -> assertThat(refusal.error()).isEqualTo(expected.getValue()));
      }
      Request.Txn readable = txn(Request.Range.at(b("a"), Bytes.EMPTY, 4));
      assertThat(KvReader.txn(view, readable, use -> {}).responses()).hasSize(1);
    }
  }

  // ---- Compaction ----

  @Test
  void compactionRefusesWhatIsGoneAndWhatIsNotYet() throws IOException {
    rig.put("a", "1");
    ApplyOutcome outcome = rig.apply(new Request.Compact(2, true));
    assertThat(outcome.response()).isEqualTo(new Response.Compact(2));
    assertThat(outcome.effects()).containsExactly(new Effect.CompactionScheduled(2, true));
    assertThat(refusal(new Request.Compact(2, false))).isEqualTo(EtcdError.COMPACTED);
    assertThat(refusal(new Request.Compact(3, false))).isEqualTo(EtcdError.FUTURE_REV);
    assertThat(refusal(new Request.Compact(-1, false))).isEqualTo(EtcdError.COMPACTED);
  }

  // ---- Leases ----

  @Test
  void aLeaseIsStoredAsEtcdStoresIt() throws IOException {
    long id = 0x2394a2061908c707L;
    ApplyOutcome outcome = rig.apply(new Request.LeaseGrant(300, id));
    assertThat(outcome.response()).isEqualTo(new Response.LeaseGrant(1, id, 300));
    assertThat(outcome.effects()).containsExactly(new Effect.LeaseGranted(id, 300));
    assertThat(rig.bucket(BucketName.LEASE)).containsOnly(Map.entry("2394a2061908c707", "08878ea3c8e1c0a8ca2310ac02"));
  }

  @Test
  void shortLeasesAreMadeTheMinimum() throws IOException {
    assertThat(answer(new Request.LeaseGrant(1, 1))).isEqualTo(new Response.LeaseGrant(1, 1, 2));
    assertThat(answer(new Request.LeaseGrant(-9, 2))).isEqualTo(new Response.LeaseGrant(1, 2, 2));
    assertThat(StateOptions.leaseTtlMinSeconds(10, 100)).isEqualTo(2);
    assertThat(StateOptions.leaseTtlMinSeconds(5, 100)).isEqualTo(1);
  }

  @Test
  void leasesAreRefusedInOrder() throws IOException {
    assertThat(refusal(new Request.LeaseGrant(9_000_000_001L, 0))).isEqualTo(EtcdError.LEASE_NOT_FOUND);
    answer(new Request.LeaseGrant(9_000_000_000L, 1));
    assertThat(refusal(new Request.LeaseGrant(9_000_000_001L, 1))).isEqualTo(EtcdError.LEASE_TTL_TOO_LARGE);
    assertThat(refusal(new Request.LeaseGrant(5, 1))).isEqualTo(EtcdError.LEASE_EXIST);
    assertThat(refusal(new Request.LeaseRevoke(2))).isEqualTo(EtcdError.LEASE_NOT_FOUND);
  }

  @Test
  void revokingDeletesTheKeysInByteOrderAsOneRevision() throws IOException {
    answer(new Request.LeaseGrant(60, 5));
    rig.put("b", "1", 5);
    rig.put("\u00e4", "1", 5);
    rig.put("a", "1", 5);
    rig.put("z", "1");
    ApplyOutcome outcome = rig.apply(new Request.LeaseRevoke(5));
    assertThat(outcome.response()).isEqualTo(new Response.LeaseRevoke(6));
    assertThat(outcome.effects()).containsExactly(new Effect.LeaseRevoked(5));
    assertThat(outcome.events()).extracting(event -> event.key().toUtf8()).containsExactly("a", "b", "\u00e4");
    assertThat(rig.bucket(BucketName.LEASE)).isEmpty();
    rig.state.checkInvariants();
  }

  @Test
  void revokingALeaseWithoutKeysIsNoRevision() throws IOException {
    answer(new Request.LeaseGrant(60, 5));
    assertThat(rig.apply(new Request.LeaseRevoke(5)).revision()).isEqualTo(1);
  }

  @Test
  void aKeyHangsOnTheLeaseOfItsNewestPut() throws IOException {
    answer(new Request.LeaseGrant(60, 5));
    answer(new Request.LeaseGrant(60, 6));
    rig.put("k", "1", 5);
    rig.put("k", "2", 6);
    rig.put("other", "2", 5);
    rig.put("other", "3");
    rig.state.checkInvariants();
    assertThat(rig.apply(new Request.LeaseRevoke(5)).events()).isEmpty();
    assertThat(rig.apply(new Request.LeaseRevoke(6)).events()).hasSize(1);
  }

  @Test
  void attachmentsSurviveARestart() throws IOException {
    answer(new Request.LeaseGrant(60, 5));
    rig.put("k", "1", 5);
    rig.put("l", "1", 5);
    answer(delete("l"));
    rig.commit();
    rig.crashAndReopen();
    assertThat(keysOf(5)).containsExactly(b("k"));
  }

  @Test
  void checkpointsAreKeptOnceTheClusterSpeaks36() throws IOException {
    answer(new Request.LeaseGrant(300, 5));
    Request.LeaseCheckpoint checkpoint =
        new Request.LeaseCheckpoint(
            List.of(new Request.LeaseCheckpoint.Remaining(9, 1), new Request.LeaseCheckpoint.Remaining(5, 100)));
    ApplyOutcome outcome = rig.apply(checkpoint);
    assertThat(outcome.effects()).containsExactly(new Effect.LeaseCheckpointed(5, 100));
    assertThat(rig.bucket(BucketName.LEASE).values()).containsExactly("080510ac02");
    answer(new Request.ClusterVersionSet("3.6.0"));
    answer(checkpoint);
    assertThat(rig.bucket(BucketName.LEASE).values()).containsExactly("080510ac021864");
    rig.crashAndReopen();
    assertThat(Objects.requireNonNull(rig.state.leases().get(5)).remainingTtlSeconds()).isEqualTo(100);
  }

  // ---- Alarms and quota ----

  @Test
  void alarmsAreRaisedListedAndCleared() throws IOException {
    Request.Alarm raise = alarm(Request.Alarm.Action.ACTIVATE, AlarmType.NOSPACE);
    assertThat(answer(raise)).isEqualTo(new Response.Alarm(1, List.of(NOSPACE)));
    assertThat(answer(raise)).isEqualTo(new Response.Alarm(1, List.of(NOSPACE)));
    assertThat(answer(alarm(Request.Alarm.Action.ACTIVATE, AlarmType.NONE))).isEqualTo(new Response.Alarm(1,
        List.of()));
    answer(new Request.Alarm(Request.Alarm.Action.ACTIVATE, 0, AlarmType.CORRUPT));
    assertThat(((Response.Alarm) answer(alarm(Request.Alarm.Action.GET, AlarmType.NONE))).alarms()).hasSize(2);
    assertThat(((Response.Alarm) answer(alarm(Request.Alarm.Action.GET,
        AlarmType.NOSPACE))).alarms()).containsExactly(NOSPACE);
    assertThat(rig.bucket(BucketName.ALARM)).containsOnly(Map.entry("08071001", ""), Map.entry("1002", ""));
    rig.crashAndReopen();
    assertThat(rig.state.alarms().get(AlarmType.NONE)).hasSize(2);
    answer(new Request.Alarm(Request.Alarm.Action.DEACTIVATE, 0, AlarmType.CORRUPT));
    assertThat(answer(new Request.Alarm(Request.Alarm.Action.DEACTIVATE, 8, AlarmType.NOSPACE)))
        .isEqualTo(new Response.Alarm(1, List.of()));
    assertThat(answer(alarm(Request.Alarm.Action.DEACTIVATE, AlarmType.NOSPACE)))
        .isEqualTo(new Response.Alarm(1, List.of(NOSPACE)));
    assertThat(rig.bucket(BucketName.ALARM)).isEmpty();
  }

  /// etcd 14429: listing alarms took an index that was never stored; after a power cut the db lay behind its snapshot.
  @Test
  void listingAlarmsMovesTheIndexToo() throws IOException {
    answer(put("a", "1"));
    rig.commit();
    answer(alarm(Request.Alarm.Action.GET, AlarmType.NONE));
    rig.commit();
    rig.crashAndReopen();
    assertThat(rig.state.backend().committedIndex()).isEqualTo(rig.index);
    assertThat(rig.state.applier().appliedIndex()).isEqualTo(rig.index);
  }

  @Test
  void theAlarmOfMemberAIsStoredAsEtcdStoresIt() throws IOException {
    long a = 0x1fe5fea60ea7a394L;
    answer(new Request.Alarm(Request.Alarm.Action.ACTIVATE, a, AlarmType.NOSPACE));
    assertThat(rig.bucket(BucketName.ALARM)).containsOnlyKeys("0894c79ef5e0d4fff21f1001");
  }

  @Test
  void anUnknownAlarmActionIsRefusedAndAnUnknownTypeKept() throws IOException {
    ApplyOutcome outcome = rig.apply(alarm(Request.Alarm.Action.UNKNOWN, AlarmType.NOSPACE));
    assertThat(Objects.requireNonNull(outcome.refusal()).code()).isEqualTo(GrpcCode.INVALID_ARGUMENT);
    answer(alarm(Request.Alarm.Action.ACTIVATE, new AlarmType(9)));
    assertThat(rig.bucket(BucketName.ALARM)).containsOnlyKeys("08071009");
    answer(put("a", "1"));
  }

  static Stream<Arguments> underAlarm() {
    Request.LeaseGrant grant = new Request.LeaseGrant(5, 77);
    Request.LeaseCheckpoint checkpoint = new Request.LeaseCheckpoint(List.of());
    return Stream.of(
        Arguments.of("put", put("a", "1"), true, true),
        Arguments.of("txn that puts", txn(put("a", "1")), true, true),
        Arguments.of("txn whose other branch puts", new Request.Txn(List.of(), List.of(), List.of(put("a", "1"))),
            true, true),
        Arguments.of("txn that deletes", txn(delete("a")), false, true),
        Arguments.of("txn that reads", txn(get("a")), false, true),
        Arguments.of("grant", grant, true, true),
        Arguments.of("delete", delete("a"), false, true),
        Arguments.of("range", get("a"), false, true),
        Arguments.of("compact", new Request.Compact(1, false), false, true),
        Arguments.of("revoke", new Request.LeaseRevoke(5), false, true),
        Arguments.of("checkpoint", checkpoint, false, false),
        Arguments.of("alarm", alarm(Request.Alarm.Action.GET, AlarmType.NONE), false, false),
        Arguments.of("cluster version", new Request.ClusterVersionSet("3.7.0"), false, false),
        Arguments.of("downgrade", new Request.DowngradeInfoSet(false, ""), false, false),
        Arguments.of("version test", new Request.DowngradeVersionTest("9.9.9"), false, false));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("underAlarm")
  void alarmsRefuseWhatTheyForbid(String name, Request request, boolean growing, boolean trusting) throws IOException {
    answer(new Request.LeaseGrant(60, 5));
    answer(alarm(Request.Alarm.Action.ACTIVATE, AlarmType.NOSPACE));
    if (growing) {
      assertThat(refusal(request)).isEqualTo(EtcdError.NO_SPACE);
      assertThat(rig.apply(request).effects()).isEmpty();
    } else {
      answer(request);
    }
    answer(new Request.Alarm(Request.Alarm.Action.ACTIVATE, 0, AlarmType.CORRUPT));
    if (trusting) {
      assertThat(refusal(request)).isEqualTo(EtcdError.CORRUPT);
    } else {
      answer(request);
    }
  }

  @Test
  void whatPassesTheQuotaIsDoneAllTheSameAndRaisesTheAlarmOnce() throws IOException {
    rig.close();
    rig = new StateRig(directory.resolve("small"), StateRig.OPTIONS.withQuota(Quota.ofFlag(1)));
    ApplyOutcome outcome = rig.apply(put("a", "1"));
    assertThat(Objects.requireNonNull(outcome.refusal()).error()).isEqualTo(EtcdError.NO_SPACE);
    assertThat(outcome.effects()).containsExactly(new Effect.RaiseNoSpace());
    assertThat(outcome.events()).hasSize(1);
    assertThat(value("a")).isEqualTo("1");
    ApplyOutcome granted = rig.apply(new Request.LeaseGrant(60, 5));
    assertThat(granted.effects()).containsExactly(new Effect.LeaseGranted(5, 60), new Effect.RaiseNoSpace());
    assertThat(rig.state.leases().contains(5)).isTrue();
    assertThat(refusal(new Request.LeaseGrant(60, 5))).isEqualTo(EtcdError.LEASE_EXIST);
    answer(txn(delete("a")));
    answer(alarm(Request.Alarm.Action.ACTIVATE, AlarmType.NOSPACE));
    assertThat(rig.apply(put("b", "1")).effects()).isEmpty();
    assertThat(value("b")).isEqualTo("-");
  }

  // ---- The rest ----

  @Test
  void emptyEntriesMoveTheIndexAlone() throws IOException {
    rig.state.applier().applyEmpty(5, StateRig.TERM);
    rig.state.applier().applyEmpty(3, StateRig.TERM);
    assertThat(rig.state.applier().appliedIndex()).isEqualTo(5);
    rig.commit();
    assertThat(rig.bucket(BucketName.META))
        .containsEntry(b("consistent_index").toString(), "0000000000000005")
        .containsEntry(b("term").toString(), "0000000000000002");
  }

  @Test
  void whatTheDbHoldsAlreadyIsNotAppliedAgain() throws IOException {
    rig.put("a", "1");
    rig.put("a", "2");
    rig.commit();
    rig.crashAndReopen();
    ApplyOutcome outcome = rig.applyAt(1, put("a", "1"), true);
    assertThat(outcome.result()).isEqualTo(ApplyOutcome.Result.Skipped.REPLAYED);
    assertThat(outcome.events()).isEmpty();
    assertThat(rig.state.keys().currentRevision()).isEqualTo(3);
    rig.applyAt(3, put("a", "3"), true);
    assertThat(value("a")).isEqualTo("3");
  }

  @Test
  void whatTheLogNeedsToBeReadIsToldAgainWhenItIsReplayed() throws IOException {
    Effect beyond = new Effect.LogNeeds(1, Version.V3_7);
    assertThat(rig.applyAt(1, new Request.DowngradeVersionTest("3.7.0"), true).effects()).containsExactly(beyond);
    assertThat(rig.applyAt(1, new Request.DowngradeVersionTest("3.7.0"), true).effects()).containsExactly(beyond);
    assertThat(rig.applyAt(2, new Request.DowngradeVersionTest("3.4.0"), true).effects())
        .as("the request itself came with 3.6")
        .containsExactly(new Effect.LogNeeds(2, Version.V3_6));
  }

  @Test
  void whatNoMemberCouldTakeStopsThisOneBeforeItsIndexMoves() throws IOException {
    rig.put("a", "1");
    for (Request request : List.of(
        new Request.ClusterVersionSet("3.8.0"),
        new Request.ClusterVersionSet("nonsense"),
        new Request.MemberAttributesSet(99, "x", List.of()),
        new Request.DowngradeInfoSet(true, "nonsense"),
        new AuthRequest.UserAdd("root", "clear text, as before etcd 3.5", null, ""))) {
      assertThatThrownBy(() -> rig.apply(request)).isInstanceOf(UnappliableException.class);
      assertThat(rig.state.applier().appliedIndex()).isEqualTo(1);
    }
  }
}
