package dev.kvorum.client;

/// Reads keys.
///
/// ```java
/// Get.prefix("jobs/").orderedBy(Get.Order.MOD_REVISION).descending().limit(10)
/// ```
///
/// @param limit the maximum number of keys to return; 0 for no limit
/// @param revision the revision to read at; 0 for the current revision
/// @param window the bounds on the mod and create revisions of the returned keys
/// @param stale whether the read is serializable instead of linearizable; see [#possiblyStale]
public record Get(
    KeyRange range, long limit, long revision, Order order, boolean isDescending, Detail detail, Window window,
    boolean stale)
    implements Operation<GetResult> {
  /// The field by which the keys are sorted.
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

  /// Inclusive bounds on the mod revision and the create revision of a key. A value of 0 means no bound.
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

  /// Makes the read serializable: a member answers from its local data. This is faster, but the data may be outdated.
  public Get possiblyStale() {
    return new Get(range, limit, revision, order, isDescending, detail, window, true);
  }
}
