package dev.kvorum.recipes;

import dev.kvorum.client.KeyValue;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// The keys of a [LiveConfig] at one revision, by their names without the prefix.
///
/// A method throws an [InvalidValueException] if the value does not parse, or if the key is missing and there is no
/// default. Values are UTF-8. A byte order mark and line breaks at the end are dropped, because editors and
/// `echo … | etcdctl put` add them.
public final class ConfigValues {
  private final String prefix;
  private final Snapshot snapshot;
  private final Consumer<String> warnings;

  ConfigValues(String prefix, Snapshot snapshot, Consumer<String> warnings) {
    this.prefix = prefix;
    this.snapshot = snapshot;
    this.warnings = warnings;
  }

  public long revision() {
    return snapshot.revision();
  }

  /// All names, in order, with their values. Here, text that is not UTF-8 is read as ISO 8859-1, with a warning.
  public Map<String, String> asMap() {
    Map<String, String> all = new LinkedHashMap<>();
    for (KeyValue entry : snapshot) {
      all.put(StoredText.name(prefix, entry, warnings), ValueSyntax.trim(StoredText.value(entry, warnings)));
    }
    return Collections.unmodifiableMap(all);
  }

  /// A value of any type, for example `get("url", URI::create)`.
  public <V> V get(String name, Function<String, ? extends V> parser) {
    String key = prefix + name;
    KeyValue found = find(name).orElseThrow(() -> new InvalidValueException(key, "the key is missing", null));
    try {
      return parser.apply(ValueSyntax.text(found.value()));
    } catch (RuntimeException e) {
      throw new InvalidValueException(key, Objects.requireNonNullElse(e.getMessage(), e.toString()), e);
    }
  }

  public <V> V get(String name, Function<String, ? extends V> parser, V absent) {
    return find(name).isPresent() ? get(name, parser) : absent;
  }

  private Optional<KeyValue> find(String name) {
    Optional<KeyValue> found = snapshot.get(prefix + name);
    String withSlash = prefix + "/" + name;
    if (found.isEmpty() && !prefix.endsWith("/") && snapshot.get(withSlash).isPresent()) {
      throw new InvalidValueException(withSlash, "the prefix \"" + prefix + "\" lacks its final slash", null);
    }
    return found;
  }

  public String getString(String name) {
    return get(name, text -> text);
  }

  public String getString(String name, String absent) {
    return get(name, text -> text, absent);
  }

  public int getInt(String name) {
    return get(name, ValueSyntax::parseInt);
  }

  public int getInt(String name, int absent) {
    return get(name, ValueSyntax::parseInt, absent);
  }

  public long getLong(String name) {
    return get(name, ValueSyntax::parseLong);
  }

  public long getLong(String name, long absent) {
    return get(name, ValueSyntax::parseLong, absent);
  }

  public double getDouble(String name) {
    return get(name, ValueSyntax::parseDouble);
  }

  public double getDouble(String name, double absent) {
    return get(name, ValueSyntax::parseDouble, absent);
  }

  /// `true`, `yes`, `on` or `1`, and their opposites, in any case.
  public boolean getBoolean(String name) {
    return get(name, ValueSyntax::parseBoolean);
  }

  public boolean getBoolean(String name, boolean absent) {
    return get(name, ValueSyntax::parseBoolean, absent);
  }

  /// Such as `250ms`, `1.5s`, `1h30m`, `7d`, or `PT5S` of ISO 8601.
  public Duration getDuration(String name) {
    return get(name, ValueSyntax::parseDuration);
  }

  public Duration getDuration(String name, Duration absent) {
    return get(name, ValueSyntax::parseDuration, absent);
  }
}
