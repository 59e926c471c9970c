package dev.kvorum.server.config;

import dev.kvorum.env.Invariant;
import dev.kvorum.env.NativeText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The value of every flag while the configuration is read: the defaults, overridden by the operator's settings.
final class ConfigValues {
  /// The source of a setting.
  enum Source {
    FLAG,
    VARIABLE,
    FILE
  }

  /// A setting that the operator gave.
  ///
  /// @param line in the configuration file; 0 elsewhere
  /// @param text as it was written
  record Given(Source source, int line, String text) {}

  private final FlagTable table;
  private final Map<String, Object> values = new HashMap<>();
  private final Map<String, Given> given = new HashMap<>();
  private final Map<String, ValueException> postponed = new HashMap<>();

  ConfigValues() {
    this(FlagTable.SERVER);
  }

  ConfigValues(FlagTable table) {
    this.table = table;
    for (Flag flag : table.all()) {
      values.put(flag.name(), flag.defaultValue());
    }
  }

  /// The flags there are.
  FlagTable table() {
    return table;
  }

  /// Takes a value in text form.
  void set(Flag flag, Given said) throws ValueException {
    put(flag, flag.parse(said.text(), value(flag.name())), said);
  }

  /// Takes a value that was read already.
  void put(Flag flag, Object value, Given said) {
    values.put(flag.name(), value);
    given.put(flag.name(), said);
  }

  /// Keeps the refusal of a flag's value until it is known whether the flag's feature is on.
  ///
  /// @return false if the flag needs no other one, so that the refusal applies now
  boolean postpone(Flag flag, ValueException refusal) {
    if (!flag.needs().isEmpty()) {
      postponed.putIfAbsent(flag.name(), refusal);
    }
    return !flag.needs().isEmpty();
  }

  @Nullable ValueException postponed(String name) {
    return postponed.get(name);
  }

  /// Replaces a value without counting as given.
  void rewrite(String name, Object value) {
    Invariant.check(values.containsKey(name), () -> "no flag " + name);
    values.put(name, value);
  }

  /// True when the flag was set, even to its default.
  boolean isGiven(String name) {
    return given.containsKey(name);
  }

  /// @return null when the flag was not set
  @Nullable Given given(String name) {
    return given.get(name);
  }

  /// The setting's name as the operator wrote it: `--name`, `ETCD_NAME`, or `name in line 3`.
  String called(String name) {
    Given said = given.get(name);
    Flag flag = table.find(name);
    return said == null || flag == null ? "--" + name : called(flag, said);
  }

  static String called(Flag flag, Given said) {
    return switch (said.source()) {
      case FLAG -> "--" + flag.name();
      case VARIABLE -> flag.variable();
      case FILE -> flag.yamlKey() + " in line " + said.line();
    };
  }

  String text(String name) {
    return NativeText.printable((String) value(name));
  }

  /// Text of which a file's name is made, with every byte that was given: for [GoPath].
  String fileName(String name) {
    return (String) value(name);
  }

  boolean bool(String name) {
    return (Boolean) value(name);
  }

  /// Also durations, in nanoseconds. A `uint64` above the `long` range comes out negative.
  long number(String name) {
    return (Long) value(name);
  }

  List<GoUrl> urls(String name) {
    return ((List<?>) value(name)).stream().map(GoUrl.class::cast).toList();
  }

  List<String> strings(String name) {
    return fileNames(name).stream().map(NativeText::printable).toList();
  }

  /// As [#fileName], several of them.
  List<String> fileNames(String name) {
    return ((List<?>) value(name)).stream().map(String.class::cast).toList();
  }

  Object value(String name) {
    Object value = values.get(name);
    if (value == null) {
      throw Invariant.unreachable("no flag " + name);
    }
    return value;
  }
}
