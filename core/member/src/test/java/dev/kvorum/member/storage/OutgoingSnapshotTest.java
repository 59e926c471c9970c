package dev.kvorum.member.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Loop;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.SnapshotTransfer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/// The deadline of a snapshot transfer bounds silence, not size. One check stands for one second.
class OutgoingSnapshotTest {
  private static final long GIB = 1L << 30;

  private final Queue<Runnable> checks = new ArrayDeque<>();
  private final Transfer transfer = new Transfer();
  private long activeSinceNanos = 1;
  private boolean isGivenUp;

  private final OutgoingSnapshot snapshot =
      new OutgoingSnapshot(
          stub(Loop.class, (proxy, method, arguments) -> schedule((Runnable) arguments[1])),
          stub(PeerLinks.class, (proxy, method, arguments) -> activeSinceNanos),
          2,
          () -> isGivenUp = true);

  private static final class Transfer implements SnapshotTransfer {
    long sentBytes;
    boolean isCanceled;

    @Override
    public long sentBytes() {
      return sentBytes;
    }

    @Override
    public void cancel() {
      isCanceled = true;
    }
  }

  /// The snapshot uses one method of each interface.
  private static <T> T stub(Class<T> type, InvocationHandler method) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, method));
  }

  private Cancellable schedule(Runnable check) {
    checks.add(check);
    return () -> checks.remove(check);
  }

  private boolean isGivenUpAfter(int seconds) {
    for (int i = 0; i < seconds && !checks.isEmpty(); i++) {
      checks.remove().run();
    }
    return isGivenUp;
  }

  @Test
  void aTransferLastsAsLongAsItMakesProgress() {
    snapshot.begun(transfer, GIB);
    for (int i = 0; i < 1_000; i++) {
      transfer.sentBytes++;
      assertThat(isGivenUpAfter(29)).isFalse();
    }
    assertThat(isGivenUpAfter(2)).isTrue();
  }

  @Test
  void aReceiverHasTimeToSyncALargeDatabase() {
    snapshot.begun(transfer, GIB);
    transfer.sentBytes = GIB;
    assertThat(isGivenUpAfter(280)).isFalse();
    assertThat(isGivenUpAfter(10)).isTrue();
  }

  @Test
  void aReceiverThatWasOutOfReachGetsNoTimeToSync() {
    snapshot.begun(transfer, GIB);
    transfer.sentBytes = GIB;
    activeSinceNanos = 2;
    assertThat(isGivenUpAfter(31)).isTrue();
  }

  @Test
  void theWaitForTheLocalBackendDoesNotCountAsSilence() {
    assertThat(isGivenUpAfter(59)).isFalse();
    snapshot.begun(transfer, GIB);
    assertThat(isGivenUpAfter(29)).isFalse();
  }

  @Test
  void aTransferThatBeginsAfterItsSnapshotWasReplacedIsCanceled() {
    snapshot.end();
    snapshot.begun(transfer, GIB);
    assertThat(transfer.isCanceled).isTrue();
    assertThat(checks).isEmpty();
  }
}
