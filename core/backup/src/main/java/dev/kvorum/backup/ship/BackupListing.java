package dev.kvorum.backup.ship;

import dev.kvorum.api.inspectpb.BackupSnapshot;
import dev.kvorum.api.inspectpb.BackupSpan;
import dev.kvorum.api.inspectpb.BackupsResponse;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Chain;
import dev.kvorum.env.Clock;
import dev.kvorum.env.FailureReason;
import dev.kvorum.member.MemberView;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tells clients what the store holds. Owned by the apply loop, and lists on a thread that the first call starts.
///
/// One listing runs at a time. Its result is reused for ten times as long as it took, and at least for five seconds.
public final class BackupListing {
  private static final long REUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final int ITEMS_MAX = 1_000;

  private final MemberView local;
  private final Clock clock;
  private final BackupTarget target;
  private final BackupStatus status;
  private final HistoryMarker marker;
  private final Queue<Consumer<BackupsResponse.Builder>> waiting = new ArrayDeque<>();
  private volatile @Nullable StoreLoop storeLoop;
  private @Nullable BackupsResponse last;
  private long expiresAtNanos;
  private boolean isListing;

  BackupListing(MemberView local, BackupTarget target, BackupStatus status, HistoryMarker marker) {
    this.local = local;
    this.clock = local.world().clock();
    this.target = target;
    this.status = status;
    this.marker = marker;
  }

  /// Any thread. `then` runs on the apply loop within three seconds, and gets all fields but the header.
  public void read(Consumer<BackupsResponse.Builder> then) {
    local.loop().execute(
        () -> {
          waiting.add(then);
          if (last != null && clock.nanos() - expiresAtNanos < 0) {
            answer();
            return;
          }
          local.loop().schedule(WAIT_NANOS, () -> answerIfFirst(then));
          beginListing();
        });
  }

  private void beginListing() {
    if (isListing) {
      return;
    }
    isListing = true;
    StoreLoop loop = storeLoop == null ? new StoreLoop("backup-list", local, status) : storeLoop;
    storeLoop = loop;
    long begunNanos = clock.nanos();
    StoreLoop.Work work =
        () -> {
          BackupsResponse listed = list();
          return () -> endListing(listed, listed.getError().isEmpty() ? 10 * (clock.nanos() - begunNanos) : 0);
        };
    loop.submit("list its objects", work, () -> endListing(failure("the listing failed; see the member's log"), 0));
  }

  private void endListing(BackupsResponse listed, long reuseNanos) {
    isListing = false;
    last = listed;
    expiresAtNanos = clock.nanos() + Math.max(REUSE_NANOS_MIN, reuseNanos);
    answer();
  }

  private void answerIfFirst(Consumer<BackupsResponse.Builder> then) {
    if (then.equals(waiting.peek())) {
      answer();
    }
  }

  private void answer() {
    while (!waiting.isEmpty()) {
      BackupsResponse.Builder response = last == null ? BackupsResponse.newBuilder() : last.toBuilder();
      if (isListing && response.getError().isEmpty()) {
        response.setError("the store is still being listed; ask again later");
      }
      response.setUrl(target.url()).setIsEncrypted(!target.keys().isEmpty());
      waiting.remove().accept(response.setLagNanos(status.progress().getLagNanos()));
    }
  }

  private BackupsResponse list() {
    Catalog.Outline outline;
    try {
      outline = Catalog.outline(new History(target.store(), target.keys(), local.clusterId(), marker.known()));
    } catch (IOException e) {
      return failure(FailureReason.sentence(e));
    }
    return BackupsResponse.newBuilder()
        .setStoredBytes(outline.storedBytes())
        .addAllSpans(outline.spans().reversed().stream().limit(ITEMS_MAX).map(BackupListing::span).toList())
        .addAllSnapshots(
            outline.snapshots().reversed().entrySet().stream().limit(ITEMS_MAX).map(BackupListing::snapshot).toList())
        .build();
  }

  private static BackupSpan span(Chain chain) {
    return BackupSpan.newBuilder()
        .setFirstRevision(chain.start().revision())
        .setFirstMillis(chain.start().timeMillis())
        .setLastRevision(chain.end().revision())
        .setLastMillis(chain.end().timeMillis())
        .build();
  }

  private static BackupSnapshot snapshot(Map.Entry<ObjectName, Long> object) {
    return BackupSnapshot.newBuilder()
        .setRevision(object.getKey().end().revision())
        .setTimeMillis(object.getKey().end().timeMillis())
        .setBytes(object.getValue())
        .build();
  }

  private static BackupsResponse failure(String why) {
    return BackupsResponse.newBuilder().setError(why).build();
  }

  /// Any thread, after the apply loop has ended.
  void stop(long timeoutNanos) throws InterruptedException {
    StoreLoop loop = storeLoop;
    if (loop != null) {
      loop.stop(timeoutNanos);
    }
  }
}
