package dev.kvorum.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// What a watch knows of the history behind its position, as [Fingerprint]s. Guarded by the lock of [Watches].
///
/// A restored cluster can have the same ID, and can have passed the watch's revision before the watch reconnects. Only
/// the content of the range at a past revision shows that.
///
/// The range is read once. Events then keep its fingerprint true at the watch's position. A watch with a filter does
/// not get all events: its fingerprints are true only at the revision of the read, which is repeated after events.
final class WatchHistory {
  private static final int READ_TICKS = 30;

  private final Watches watches;
  private final Keys keys;
  private final KeyRange range;
  private final boolean isFiltered;
  private final WatchPosition position;

  /// Empty, or the range and, if that is more than one key, the newest of its first keys with its value.
  private List<Fingerprint> fingerprints = List.of();
  private long readRevision;
  private boolean needsRead = true;
  private int ticksUntilRead;
  private boolean isReading;
  /// What was reported since the running read began. Incomplete once it has had more than a watch may buffer.
  private final List<Event> duringRead = new ArrayList<>();
  private long duringReadBytes;
  private @Nullable Event lastEvent;

  WatchHistory(Watches watches, Keys keys, WatchRequest request, WatchPosition position) {
    this.watches = watches;
    this.keys = keys;
    this.range = request.range();
    this.isFiltered = !request.puts() || !request.deletes();
    this.position = position;
  }

  void reported(Changes changes) {
    if (isFiltered) {
      needsRead = true;
      return;
    }
    lastEvent = changes.events().get(changes.events().size() - 1);
    apply(changes.events());
    if (isReading) {
      duringReadBytes += changes.sizeBytes();
      if (duringReadBytes <= Watch.WAITING_BYTES_MAX) {
        duringRead.addAll(changes.events());
      }
    }
  }

  private void apply(List<Event> events) {
    if (!fingerprints.isEmpty()) {
      events.forEach(fingerprints.get(0)::apply);
    }
  }

  /// The revision at which [#expected] is true.
  long revision() {
    return isFiltered ? readRevision : position.nextRevision() - 1;
  }

  List<Fingerprint> expected() {
    if (lastEvent == null) {
      return fingerprints;
    }
    if (fingerprints.isEmpty() || range.end().isEmpty()) {
      return List.of(Fingerprint.of(lastEvent));
    }
    return List.of(fingerprints.get(0), Fingerprint.of(lastEvent));
  }

  void tick() {
    ticksUntilRead = Math.max(0, ticksUntilRead - 1);
    readIfDue();
  }

  void readIfDue() {
    long revision = position.nextRevision() - 1;
    if (!needsRead || isReading || ticksUntilRead > 0 || revision < 1 || revision > position.seenRevision()) {
      return;
    }
    needsRead = false;
    isReading = true;
    keys.ask(Fingerprint.read(range, revision))
        .thenCompose(result -> withNewestKey(result, revision))
        .whenComplete((read, failure) -> watches.locked(() -> finishRead(read, revision)));
  }

  /// After a restore, another value of the same key can get the same revision.
  private CompletableFuture<List<Fingerprint>> withNewestKey(GetResult result, long revision) {
    Fingerprint whole = Fingerprint.of(range, result);
    KeyValue newest = result.keyValues().stream().max(Comparator.comparingLong(KeyValue::modRevision)).orElse(null);
    if (newest == null || range.end().isEmpty()) {
      return CompletableFuture.completedFuture(List.of(whole));
    }
    KeyRange key = KeyRange.of(newest.key());
    return keys.ask(Fingerprint.read(key, revision)).thenApply(found -> List.of(whole, Fingerprint.of(key, found)));
  }

  /// @param read null if the read has failed
  private void finishRead(@Nullable List<Fingerprint> read, long revision) {
    if (read == null || duringReadBytes > Watch.WAITING_BYTES_MAX) {
      needsRead = true;
    } else {
      fingerprints = read;
      readRevision = revision;
      apply(duringRead);
    }
    isReading = false;
    ticksUntilRead = READ_TICKS;
    duringRead.clear();
    duringReadBytes = 0;
  }
}
