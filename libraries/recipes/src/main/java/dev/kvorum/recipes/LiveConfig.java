package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A typed configuration that follows its keys. Its value is always parsed from one state that the store once had. If
/// the parser throws, the whole last good value stays, and an [InvalidValueException] is reported. It does not
/// guarantee that the value is the newest, nor that all processes have the same value at the same time.
///
/// ```java
/// record Limits(int connections, Duration timeout) {}
///
/// LiveConfig<Limits> limits = LiveConfig.open(etcd, "config/orders/",
///     values -> new Limits(values.getInt("connections", 10), values.getDuration("timeout")));
/// int connections = limits.get().connections();
/// ```
///
/// Change keys that belong together in one transaction.
public final class LiveConfig<T> extends BackgroundRecipe implements Follower {
  private final Listeners<T> listeners = stateListeners();
  private final Function<ConfigValues, ? extends T> parser;
  private final String prefix;
  private final RangeFollower follower;
  /// Null only before the first load.
  private volatile @Nullable T value;

  private LiveConfig(Etcd etcd, String prefix, KeyRange range, Function<ConfigValues, ? extends T> parser) {
    super(etcd, "configuration", prefix);
    this.parser = Objects.requireNonNull(parser, "parser");
    this.prefix = prefix;
    this.follower = new RangeFollower(this, range, this::update);
  }

  /// Follows all keys with a prefix, and returns when it has the first value.
  ///
  /// @param prefix usually ends with a slash
  /// @param parser runs after each change, and throws to refuse the change; later changes wait while it runs
  /// @throws InvalidValueException if the keys are invalid now, because there is no last good value yet
  /// @throws dev.kvorum.client.RequestException if the cluster refuses, or does not answer in time
  public static <T> LiveConfig<T> open(Etcd etcd, String prefix, Function<ConfigValues, ? extends T> parser) {
    return new LiveConfig<T>(etcd, prefix, KeyRange.prefix(prefix), parser).start();
  }

  /// Like [#open], for one key, such as a number or a JSON document. The parser gets the text as
  /// [ConfigValues#get(String, Function)] passes it.
  ///
  /// @param absent the value while the key does not exist
  public static <T> LiveConfig<T> ofKey(Etcd etcd, String key, Function<String, ? extends T> parser, T absent) {
    Objects.requireNonNull(absent, "absent");
    KeyRange range = KeyRange.of(Names.require(key, "the key of the configuration"));
    return new LiveConfig<T>(etcd, key, range, values -> values.get("", parser, absent)).start();
  }

  private LiveConfig<T> start() {
    startOrClose(follower::load);
    return this;
  }

  /// The last good value. This does not block.
  public T get() {
    return Objects.requireNonNull(value);
  }

  /// Calls `listener` with the present value, and with each new value that is not equal to the one before. A slow
  /// listener skips to the newest value.
  public ListenerRegistration addListener(Consumer<? super T> listener) {
    return listeners.add(listener);
  }

  @Override
  public Optional<Exception> whyBehind() {
    return follower.whyBehind();
  }

  private void update(Snapshot snapshot) {
    ConfigValues values = new ConfigValues(prefix, snapshot, log::warn);
    T next;
    try {
      next = Objects.requireNonNull(parser.apply(values), "the parser has returned null");
    } catch (Exception | AssertionError | StackOverflowError e) {
      InvalidValueException invalid =
          e instanceof InvalidValueException known ? known : new InvalidValueException(prefix, e.toString(), e);
      if (value == null) {
        throw invalid;
      }
      failures.report(parser, invalid);
      return;
    }
    failures.clear(parser);
    if (!next.equals(value)) {
      value = next;
      listeners.publish(next);
    }
  }

  @Override
  void stop() {
    follower.closeWatches();
    listeners.close();
  }
}
