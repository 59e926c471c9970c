package dev.kvorum.server.config;

import dev.kvorum.env.GoQuote;
import dev.kvorum.server.config.ConfigValues.Given;
import dev.kvorum.server.config.ConfigValues.Source;
import dev.kvorum.server.config.YamlNode.Field;
import dev.kvorum.server.config.YamlNode.Mapping;
import dev.kvorum.server.config.YamlNode.Scalar;
import dev.kvorum.server.config.YamlNode.Sequence;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads a configuration file: keys are flag names, a few of them nested; a key set to null keeps its default.
///
/// A number is etcd's, so that one of a duration counts nanoseconds. Every value may also be written as its flag takes
/// it: `1m`, `"100"`, a list with commas.
final class ConfigFile {
  /// Keys that etcd reads and we have no use for.
  private static final List<String> UNUSED =
      List.of(
          "client-transport-security.allowed-cn", "client-transport-security.skip-client-san-verification",
          "discovery-config.client.auth.token", "discovery-config.client.max-recv-bytes",
          "discovery-config.client.max-request-bytes", "discovery-config.client.secure.server-name",
          "grpc-additional-server-options");

  private static final int UNKNOWN_TOLD_MAX = 20;

  private final Map<String, Flag> byKey = new HashMap<>();
  private final TreeSet<String> parents = new TreeSet<>();
  private final ConfigValues into;
  private final List<Note> notes;
  private int unknown;

  private ConfigFile(ConfigValues into, List<Note> notes) {
    this.into = into;
    this.notes = notes;
    for (Flag flag : FlagTable.SERVER.all()) {
      if (flag.yamlKey().isEmpty()) {
        continue;
      }
      byKey.put(flag.yamlKey(), flag);
      String key = flag.yamlKey();
      for (int dot = key.lastIndexOf('.'); dot > 0; dot = key.lastIndexOf('.')) {
        key = key.substring(0, dot);
        parents.add(key);
      }
    }
  }

  /// A value that etcd's own reader reports on plain stderr instead of in the log.
  static final class PlainException extends Exception {
    private static final long serialVersionUID = 1L;

    PlainException(String message) {
      super(message);
    }
  }

  /// Reads `file` over the defaults in `into`.
  ///
  /// @param notes receives warnings about ignored settings
  /// @throws ValueException when it cannot be read, is no YAML, or holds a value of a wrong type
  /// @throws PlainException when it holds a bad URL
  static void read(Path file, ConfigValues into, List<Note> notes) throws ValueException, PlainException {
    String text = ConfigText.read(file);
    YamlNode root = YamlTree.parse(text, notes);
    if (root == null || (root instanceof Scalar word && YamlWords.isNull(word))) {
      return;
    }
    if (!(root instanceof Mapping mapping)) {
      String slip = YamlSlip.hint(text, root.line());
      throw new ValueException(
          "error unmarshaling JSON: while decoding JSON: json: cannot unmarshal " + kindOf(root)
              + " into Go value of type embed.configYAML",
          slip.isEmpty() ? "a configuration file has lines such as \"name: m0\"" : slip);
    }
    ConfigFile reader = new ConfigFile(into, notes);
    reader.readFields("", mapping);
    reader.tellRest();
  }

  /// Of keys that differ in case the last in order of letters counts, as for etcd.
  private void readFields(String prefix, Mapping mapping) throws ValueException, PlainException {
    for (Map.Entry<String, Field> entry : new TreeMap<>(mapping.fields()).entrySet()) {
      String key = prefix + entry.getKey().toLowerCase(Locale.ROOT);
      Field field = entry.getValue();
      if (field.value() instanceof Scalar word && YamlWords.isNull(word)) {
        continue;
      }
      Flag flag = byKey.get(key);
      if (flag != null) {
        readOrPostpone(flag, field);
      } else if (!parents.contains(key)) {
        tellUnknown(key, field);
      } else if (field.value() instanceof Mapping child) {
        readFields(key + ".", child);
      } else {
        throw typeError(key, kindOf(field.value()), GoStructs.typeOf(key), field.line(), "keys below it");
      }
    }
  }

  private void tellUnknown(String key, Field field) {
    // the key exists only as the target of aliases
    if (UNUSED.contains(key) || field.anchored()) {
      return;
    }
    if (unknown++ < UNKNOWN_TOLD_MAX) {
      String hint = Suggestion.of(key, Source.FILE);
      String message = "unknown key in the configuration file; it has no effect";
      notes.add(
          hint.isEmpty()
              ? Note.warn(message, "key", key, "line", field.line())
              : Note.warn(message, "key", key, "line", field.line(), "hint", hint));
    }
  }

  private void tellRest() {
    if (unknown > UNKNOWN_TOLD_MAX) {
      notes.add(Note.warn("more unknown keys in the configuration file", "count", unknown - UNKNOWN_TOLD_MAX));
    }
  }

  private void readOrPostpone(Flag flag, Field field) throws ValueException, PlainException {
    try {
      read(flag, field);
    } catch (ValueException e) {
      if (!into.postpone(flag, e)) {
        throw e;
      }
    }
  }

  private void read(Flag flag, Field field) throws ValueException, PlainException {
    Given before = into.given(flag.name());
    if (before != null) {
      notes.add(
          Note.warn(
              "a key of the configuration file is given twice; the last in order of letters counts",
              "key", flag.yamlKey(), "line", before.line(), "last-line", field.line()));
    }
    switch (field.value()) {
      case Scalar word -> readWord(flag, word, new Given(Source.FILE, field.line(), word.text()));
      case Sequence items -> readItems(flag, items, field.line());
      case Mapping gates when flag.type() == FlagType.GATES ->
          readText(flag, new Given(Source.FILE, field.line(), textOf(gates)));
      case Mapping other -> throw typeError(flag, other, field.line());
    }
  }

  private void readWord(Flag flag, Scalar word, Given said) throws ValueException, PlainException {
    switch (flag.type()) {
      case BOOL -> {
        Boolean truth = YamlWords.truth(said.text().strip());
        into.put(flag, truth != null ? truth : asFlag(flag, word, said), said);
      }
      case INT, INT64, UINT, UINT32, UINT64, DURATION -> {
        BigDecimal number = YamlWords.number(said.text().strip());
        into.put(flag, number != null ? whole(flag, number, said) : asFlag(flag, word, said), said);
      }
      case DURATION_WITH_DAYS, SIZE -> readWithUnit(flag, said);
      default -> readText(flag, said);
    }
  }

  /// A bare number below a second is surely not meant as nanoseconds: `168` for a week would delete the backup.
  private void readWithUnit(Flag flag, Given said) throws ValueException {
    BigDecimal number = YamlWords.number(said.text().strip());
    if (number != null && (flag.type() == FlagType.SIZE || number.signum() == 0 || isASecondOrMore(number))) {
      into.put(flag, whole(flag, number, said), said);
      return;
    }
    try {
      into.set(flag, said);
    } catch (ValueException e) {
      throw new ValueException(
          "invalid value " + GoQuote.of(said.text()) + " for " + flag.yamlKey() + ": " + e.getMessage(),
          Allowed.hint(flag, said));
    }
  }

  private static boolean isASecondOrMore(BigDecimal nanos) {
    return nanos.compareTo(BigDecimal.valueOf(TimeUnit.SECONDS.toNanos(1))) >= 0;
  }

  /// The value as on the command line.
  private Object asFlag(Flag flag, Scalar word, Given said) throws ValueException {
    try {
      return flag.parse(said.text(), into.value(flag.name()));
    } catch (ValueException e) {
      throw typeError(flag, word, said.line());
    }
  }

  private void readText(Flag flag, Given said) throws ValueException, PlainException {
    switch (flag.type()) {
      case URLS -> readUrls(flag, said);
      case ORIGINS, SET, LIST -> {
        if (!said.text().isEmpty()) {
          into.set(flag, said);
        }
      }
      case CLUSTER_STATE -> {
        String state = said.text().isEmpty() ? "new" : said.text();
        if (!FlagType.CLUSTER_STATES.contains(state)) {
          throw new ValueException(
              "unexpected clusterState " + GoQuote.of(state), Allowed.hint(flag, said));
        }
        into.put(flag, state, said);
      }
      case GATES -> {
        try {
          into.set(flag, said);
        } catch (ValueException e) {
          throw new ValueException(String.valueOf(e.getMessage()), Allowed.hint(flag, said));
        }
      }
      // what etcd's file takes for these is any text
      case V2_DEPRECATION, FALLBACK -> into.put(flag, said.text(), said);
      default -> into.set(flag, said);
    }
  }

  private void readItems(Flag flag, Sequence items, int line) throws ValueException, PlainException {
    List<String> texts = new ArrayList<>();
    for (YamlNode item : items.items()) {
      if (!(item instanceof Scalar word) || YamlWords.isNull(word)) {
        throw typeError(flag.yamlKey(), kindOf(item), "string", item.line(), "a list of texts");
      }
      texts.add(word.text().strip());
    }
    Given said = new Given(Source.FILE, line, String.join(",", texts));
    switch (flag.type()) {
      case URLS, ORIGINS, GATES -> readText(flag, said);
      case SET, LIST -> into.put(flag, List.copyOf(texts), said);
      default -> {
        if (!flag.name().equals("initial-cluster")) {
          throw typeError(flag, items, line);
        }
        into.set(flag, said);
      }
    }
  }

  private void readUrls(Flag flag, Given said) throws PlainException {
    if (said.text().isEmpty()) {
      return;
    }
    try {
      into.set(flag, said);
    } catch (ValueException e) {
      String called = flag.name().equals("advertise-client-urls") ? "advertise-peer-urls" : flag.name();
      throw new PlainException(
          GoText.shortened("unexpected error setting up " + called + ": " + e.getMessage()) + "\n"
              + GoText.shortened(Allowed.hint(flag, said)));
    }
  }

  private static long whole(Flag flag, BigDecimal number, Given said) throws ValueException {
    BigDecimal min = new BigDecimal(flag.type().min());
    BigDecimal max = new BigDecimal(flag.type().max());
    if (number.stripTrailingZeros().scale() > 0 || number.compareTo(min) < 0 || number.compareTo(max) > 0) {
      throw typeError(
          flag.yamlKey(), "number " + number.toPlainString(), flag.type().goName(), Allowed.hint(flag, said));
    }
    return number.toBigInteger().longValue();
  }

  /// `A=true,B=false` for a mapping of gates.
  private static String textOf(Mapping gates) {
    List<String> pairs = new ArrayList<>();
    gates
        .fields()
        .forEach(
            (gate, field) -> {
              String state = field.value() instanceof Scalar word ? word.text() : kindOf(field.value());
              Boolean truth = YamlWords.truth(state);
              pairs.add(gate + "=" + (truth == null ? state : truth));
            });
    return String.join(",", pairs);
  }

  private static ValueException typeError(Flag flag, YamlNode found, int line) {
    String text = found instanceof Scalar word ? word.text() : "";
    String wanted = flag.type() == FlagType.SET ? "string" : flag.type().goName();
    return typeError(
        flag.yamlKey(), kindOf(found), wanted, Allowed.hint(flag, new Given(Source.FILE, line, text)));
  }

  private static ValueException typeError(String key, String found, String wanted, int line, String allowed) {
    return typeError(key, found, wanted, key + " in line " + line + " takes " + allowed);
  }

  private static ValueException typeError(String key, String found, String wanted, String hint) {
    return new ValueException(
        "error unmarshaling JSON: while decoding JSON: json: cannot unmarshal " + found + " into Go struct field "
            + GoStructs.ownerOf(key) + "." + key + " of type " + wanted,
        hint);
  }

  private static String kindOf(@Nullable YamlNode value) {
    return switch (value) {
      case null -> "null";
      case Sequence ignored -> "array";
      case Mapping ignored -> "object";
      case Scalar word when !word.plain() -> "string";
      case Scalar word when YamlWords.isNull(word) -> "null";
      case Scalar word when YamlWords.truth(word.text()) != null -> "bool";
      case Scalar word when YamlWords.number(word.text()) != null -> "number";
      case Scalar ignored -> "string";
    };
  }
}
