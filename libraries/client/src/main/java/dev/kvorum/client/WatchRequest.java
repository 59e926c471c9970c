package dev.kvorum.client;

/// What to watch.
///
/// @param revision the first revision to deliver; 0 to start after the current revision
/// @param tellsPrevious whether events include the previous key value
/// @param tellsProgress whether the watch delivers progress notifications: periodic [Changes] that have the current
///     revision and no events
public record WatchRequest(
    KeyRange range, long revision, boolean puts, boolean deletes, boolean tellsPrevious, boolean tellsProgress) {
  public WatchRequest {
    if (revision < 0) {
      throw new IllegalArgumentException("there is no revision " + revision);
    }
  }

  public static WatchRequest of(KeyRange range) {
    return new WatchRequest(range, 0, true, true, false, false);
  }

  public static WatchRequest of(String key) {
    return of(KeyRange.of(key));
  }

  public static WatchRequest prefix(String prefix) {
    return of(KeyRange.prefix(prefix));
  }

  public WatchRequest fromRevision(long first) {
    return new WatchRequest(range, first, puts, deletes, tellsPrevious, tellsProgress);
  }

  public WatchRequest onlyPuts() {
    return new WatchRequest(range, revision, true, false, tellsPrevious, tellsProgress);
  }

  public WatchRequest onlyDeletes() {
    return new WatchRequest(range, revision, false, true, tellsPrevious, tellsProgress);
  }

  public WatchRequest withPrevious() {
    return new WatchRequest(range, revision, puts, deletes, true, tellsProgress);
  }

  public WatchRequest withProgress() {
    return new WatchRequest(range, revision, puts, deletes, tellsPrevious, true);
  }
}
