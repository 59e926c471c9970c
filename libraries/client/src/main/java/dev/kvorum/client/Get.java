package dev.kvorum.client;

/// Reads keys.
///
/// ```java
/// Get.prefix("jobs/").orderedBy(Get.Order.MOD_REVISION).descending().limit(10)
/// ```
///
/// @param limit how many at most; 0 for all
/// @param revision at which to look; 0 for the present
/// @param window which revisions keys must have to be told
/// @param stale whether any member may answer by itself: faster, and possibly from the past
public record Get(
    KeyRange range, long limit, long revision, Order order, boolean isDescending, Detail detail, Window window,
    boolean stale)
    implements Operation<GetResult> {
  /// By what keys are ordered.
  public enum Order {
    KEY,
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE
  }

  /// Which parts of the keys are returned.
  public enum Detail {
    ALL,
    /// All but the values.
    KEYS,
    COUNT
  }

  /// Bounds of revisions, both included; 0 for none.
  public record Window(long minMod, long maxMod, long minCreate, long maxCreate) {
    public static final Window ANY = new Window(0, 0, 0, 0);
  }

  public static Get of(KeyRange range) {
    return new Get(range, 0, 0, Order.KEY, false, Detail.ALL, Window.ANY, false);
  }

  public static Get of(String key) {
    return of(KeyRange.of(key));
  }

  public static Get prefix(String prefix) {
    return of(KeyRange.prefix(prefix));
  }

  public Get limit(long most) {
    return new Get(range, most, revision, order, isDescending, detail, window, stale);
  }

  public Get atRevision(long past) {
    return new Get(range, limit, past, order, isDescending, detail, window, stale);
  }

  public Get orderedBy(Order by) {
    return new Get(range, limit, revision, by, isDescending, detail, window, stale);
  }

  public Get descending() {
    return new Get(range, limit, revision, order, true, detail, window, stale);
  }

  public Get only(Detail wanted) {
    return new Get(range, limit, revision, order, isDescending, wanted, window, stale);
  }

  public Get within(Window revisions) {
    return new Get(range, limit, revision, order, isDescending, detail, revisions, stale);
  }

  /// Lets any member answer by itself, even one that lags behind.
  public Get possiblyStale() {
    return new Get(range, limit, revision, order, isDescending, detail, window, true);
  }
}
