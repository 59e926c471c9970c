package dev.kvorum.member.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Disks;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A network thread may apply the entries that are short, so they must never wait for the disk.
class ShortApplyTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes Z = Bytes.utf8("z");
  private static final Request.Put PUT = Request.Put.of(A, Z);

  @TempDir Path directory;
  private boolean isInMemory;

  @Test
  void onlyEntriesAboutSingleKeysWhoseValuesAreInMemoryAreShort() throws IOException {
    List<Request> withoutReads =
        List.of(
            PUT,
            Request.DeleteRange.of(A, Bytes.EMPTY),
            new Request.LeaseGrant(10, 1),
            txn(Compare.modRevision(A, Compare.Result.EQUAL, 2), PUT));
    List<Request> withReads =
        List.of(
            new Request.Put(A, Z, 0, true, false, false),
            new Request.Put(A, Bytes.EMPTY, 0, false, true, false),
            new Request.DeleteRange(A, Bytes.EMPTY, true),
            txn(Compare.value(A, Compare.Result.EQUAL, Z), PUT),
            txn(Compare.lease(A, Compare.Result.EQUAL, 1), PUT),
            txn(Compare.version(A, Compare.Result.EQUAL, 1), Request.Range.of(A, Bytes.EMPTY)));
    List<Request> unbounded =
        List.of(
            Request.DeleteRange.of(A, Z),
            new Request.LeaseRevoke(1),
            new Request.Compact(2, false),
            txn(Compare.version(A, Compare.Result.EQUAL, 1), Request.Range.of(A, Z)),
            new Request.Txn(List.of(), Collections.nCopies(ShortApply.OPERATIONS_MAX + 1, PUT), List.of()));
    Disk disk = withPageCache(Disk.class, Disks.ofThisMachine());
    try (StateMachine machine = StateMachine.open(disk, directory.resolve("db"), StateOptions.defaults())) {
      machine.applier().apply(1, 1, RequestHeader.of(1), PUT);
      machine.keys().committed(machine.backend().write(machine.backend().take()));

      isInMemory = false;
      assertThat(withoutReads).allMatch(request -> isShort(machine, request));
      assertThat(withReads).noneMatch(request -> isShort(machine, request));
      isInMemory = true;
      assertThat(withReads).allMatch(request -> isShort(machine, request));
      assertThat(unbounded).noneMatch(request -> isShort(machine, request));
    }
  }

  @Test
  void manyEntriesLargeEntriesAndMembershipChangesAreNotSmall() {
    assertThat(ShortApply.isSmall(Collections.nCopies(ShortApply.ENTRIES_MAX, entry(PUT)))).isTrue();
    assertThat(ShortApply.isSmall(Collections.nCopies(ShortApply.ENTRIES_MAX + 1, entry(PUT)))).isFalse();
    Entry large = Entry.normal(1, 2, Bytes.wrap(new byte[ShortApply.BYTES_MAX + 1]));
    assertThat(ShortApply.isSmall(List.of(large))).isFalse();
    assertThat(ShortApply.isSmall(List.of(new Entry(EntryType.CONF_CHANGE, 1, 2, A)))).isFalse();
  }

  private static Request txn(Compare compare, Request.Op onFailure) {
    return new Request.Txn(List.of(compare), List.of(PUT), List.of(onFailure));
  }

  private static Entry entry(Request request) {
    return Entry.normal(1, 2, Bytes.wrap(RequestCodec.encode(RequestHeader.of(2), request)));
  }

  /// The request follows a put, so that the decision cannot rest on the first entry.
  private static boolean isShort(StateMachine machine, Request request) {
    return new ShortApply(List.of(entry(PUT), entry(request)), machine, decoded -> {}).isShort();
  }

  /// The real disk, except that the test says whether mapped pages are in memory.
  private <T> T withPageCache(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                method.getName().equals("isAtHand")
                    ? isInMemory
                    : switch (method.invoke(real, arguments)) {
                      case DiskFile file -> withPageCache(DiskFile.class, file);
                      case DiskFile.Mapping mapping -> withPageCache(DiskFile.Mapping.class, mapping);
                      case null -> null;
                      case Object other -> other;
                    }));
  }
}
