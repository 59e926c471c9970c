package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Disks;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.kv.KvService;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Connections share their loops: none may wait there for the disk.
class ColdReadsTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes Z = Bytes.utf8("z");
  private static final Request.Range ONE = Request.Range.of(A, Bytes.EMPTY);
  private static final Request.Range SOME = Request.Range.of(A, Z);

  @TempDir Path directory;

  /// Whether the system has forgotten the db.
  private volatile boolean cold;

  /// The machine's disk, but for what is at hand.
  private <T> T disk(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (method.getName().equals("isAtHand")) {
                return !cold;
              }
              try {
                return switch (method.invoke(real, arguments)) {
                  case DiskFile file -> disk(DiskFile.class, file);
                  case DiskFile.Mapping mapping -> disk(DiskFile.Mapping.class, mapping);
                  case null -> null;
                  case Object other -> other;
                };
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  /// The thread that answered.
  private static Thread answering(Consumer<Reply<Encoded>> call) throws Exception {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    call.accept(Reply.of(_ -> thread.complete(Thread.currentThread()), thread::completeExceptionally));
    return thread.get(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void whatMayWaitForTheDiskLeavesTheCallersThread() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      for (String key : List.of("a", "b", "c")) {
        live.put(key, "value");
      }
    }
    MemberConfig config = LiveMember.config(directory);
    try (LiveMember live = LiveMember.start(config, disk(Disk.class, Disks.ofThisMachine()))) {
      KvService kv = live.member.kv();
      Request.Txn guarded =
          new Request.Txn(List.of(Compare.value(A, Compare.Result.EQUAL, Z)), List.of(), List.of(ONE));
      List<Consumer<Reply<Encoded>>> reads =
          List.of(
              reply -> kv.range(ONE, Caller.LOCAL, reply),
              reply -> kv.range(SOME, Caller.LOCAL, reply),
              reply -> kv.txn(guarded, Caller.LOCAL, reply));
      live.put("last", "value"); // all before it has been applied
      for (Consumer<Reply<Encoded>> read : reads) {
        cold = false;
        assertThat(answering(read)).isEqualTo(Thread.currentThread());
        cold = true;
        assertThat(answering(read)).isNotEqualTo(Thread.currentThread());
      }
      Request.Range count =
          new Request.Range(
              A, Z, 0, 0, Request.SortOrder.NONE, Request.SortTarget.KEY, false, false, true, 0, 0, 0, 0);
      assertThat(answering(reply -> kv.range(count, Caller.LOCAL, reply)))
          .as("counting asks the index alone")
          .isEqualTo(Thread.currentThread());
    }
  }
}
