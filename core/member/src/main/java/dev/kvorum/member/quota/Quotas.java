package dev.kvorum.member.quota;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The quotas in force, and what their prefixes hold. Any thread, unless a method says otherwise.
///
/// A worker measures the prefixes in the key index: when the quotas are set, after a compaction, and after changes
/// whose events the apply loop has not kept. Between measurements, the difference that each event makes is added. So
/// the usage is exact, and no write walks its prefix.
///
/// The apply loop passes changes and views to the [QuotaLoop] in the order of their revisions. A member that has never
/// had quotas has no such loop.
public final class Quotas {
  private final World world;
  private final Fairness fairness;
  private final Loop applyLoop;
  private final Supplier<KvView> views;
  private final Consumer<Throwable> onFailure;
  private volatile @Nullable QuotaLoop loop;
  private volatile AccountTable table = AccountTable.EMPTY;
  private volatile String fileError = "";

  // Owned by the apply loop.
  private long revision;
  private boolean isViewWanted;

  /// @param revision the current one
  public Quotas(
      World world, Fairness fairness, Loop applyLoop, Supplier<KvView> views, long revision,
      Consumer<Throwable> onFailure) {
    this.fairness = fairness;
    this.world = world;
    this.applyLoop = applyLoop;
    this.views = views;
    this.revision = revision;
    this.onFailure = onFailure;
  }

  /// Replaces the quotas. Writes under a new prefix wait until it has been measured. One thread at a time.
  ///
  /// @param quotas with different prefixes
  public void set(List<PrefixQuota> quotas) {
    if (loop == null) {
      loop = new QuotaLoop(world, fairness, views, () -> applyLoop.execute(this::sendView), onFailure);
    }
    table = table.with(quotas);
    loop().measureSoon();
  }

  /// In the order of the prefixes.
  public List<QuotaStatus> status() {
    long now = world.clock().nanos();
    return table.all().stream().map(account -> account.status(now)).toList();
  }

  /// Why the quota file cannot be used, or the empty string.
  public String fileError() {
    return fileError;
  }

  public void setFileError(String error) {
    fileError = error;
  }

  /// Null if no quota can refuse `write`.
  @Nullable Reservation reservationOf(Request.Op write, boolean mayUseReserve) {
    return Reservation.of(table, write, mayUseReserve);
  }

  /// Only after [#set].
  QuotaLoop loop() {
    return Objects.requireNonNull(loop);
  }

  /// Call it after the apply loop has ended.
  ///
  /// @return false if the quota loop has not ended in time
  public boolean stop(long timeoutNanos) throws InterruptedException {
    return loop == null || loop().stop(timeoutNanos);
  }

  // ---- The apply loop ----

  /// Counts the published changes up to `upTo`, before their writes are answered.
  public void changed(List<Event> events, long upTo) {
    AccountTable accounts = table;
    if (loop != null) {
      loop().changed(accounts, differences(accounts, events), upTo);
    }
    reached(upTo);
  }

  private Collection<KeyDifference> differences(AccountTable accounts, List<Event> events) {
    Map<Bytes, KeyDifference> differences = new HashMap<>();
    try (KvView view = views.get()) {
      for (Event event : events) {
        if (!accounts.of(event.key()).isEmpty()) {
          differences.computeIfAbsent(event.key(), key -> new KeyDifference(event, view)).add(event);
        }
      }
    }
    return differences.values();
  }

  /// The keys have changed up to `upTo`, by a large deletion or a snapshot, and there are no events.
  public void jumped(long upTo) {
    AccountTable accounts = table;
    if (loop != null) {
      loop().lostTrack(accounts, upTo);
    }
    reached(upTo);
  }

  /// A compaction has ended.
  public void compacted() {
    if (loop != null) {
      loop().measureSoon();
    }
  }

  private void reached(long upTo) {
    revision = upTo;
    if (isViewWanted) {
      sendView();
    }
  }

  /// A view can be published in the middle of a turn. It is then ahead of the changes, which come at the turn's end.
  private void sendView() {
    KvView view = views.get();
    isViewWanted = view.currentRevision() != revision;
    if (isViewWanted) {
      view.close();
    } else {
      loop().measure(table.all(), view);
    }
  }
}
