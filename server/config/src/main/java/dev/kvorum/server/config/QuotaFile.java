package dev.kvorum.server.config;

import static dev.kvorum.server.config.StrictYaml.error;
import static dev.kvorum.server.config.StrictYaml.requireKnown;

import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.GoQuote;
import dev.kvorum.server.config.YamlNode.Field;
import dev.kvorum.server.config.YamlNode.Mapping;
import dev.kvorum.server.config.YamlNode.Scalar;
import dev.kvorum.server.config.YamlNode.Sequence;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the file of `--quota-file`, which `docs/operating/quotas.md` describes. One thread at a time.
///
/// An empty file, which an editor leaves for a moment when it saves, is an error.
public final class QuotaFile {
  /// Each quota has its own series in the metrics.
  static final int QUOTAS_MAX = 1_000;

  static final int PREFIX_BYTES_MAX = 256;

  private static final List<String> KEYS = List.of("prefix", "prefix-hex", "bytes", "keys", "history", "warn-only");
  private static final Pattern UNUSUAL = Pattern.compile("[\\p{Z}\\p{Cf}\\p{Pi}\\p{Pf}\"'`]|\\*$");
  private static final String FIRST_LINE = "begin the file with \"quotas:\", or write \"quotas: []\" for no quotas";

  private final Path file;
  private @Nullable String lastText;
  private List<Quota> lastQuotas = List.of();

  /// @param bytesMax -1 for no limit
  /// @param keysMax -1 for no limit
  public record Quota(Bytes prefix, long bytesMax, long keysMax, boolean countsHistory, boolean isWarnOnly) {}

  /// @throws ValueException when no file can have that name
  public QuotaFile(String name) throws ValueException {
    this.file = GoPath.of(name);
  }

  /// Reads the file again, and parses it if it has changed.
  ///
  /// @throws ValueException with the file, the line and the remedy
  public List<Quota> read() throws ValueException {
    return StrictYaml.read("quota file", file, this::parseIfChanged);
  }

  private List<Quota> parseIfChanged(String text) throws ValueException {
    if (!text.equals(lastText)) {
      lastQuotas = parse(text);
      lastText = text;
    }
    return lastQuotas;
  }

  static List<Quota> parse(String text) throws ValueException {
    YamlNode root = StrictYaml.document(text, "quota");
    if (!(root instanceof Mapping top) || top.fields().isEmpty()) {
      int line = root == null ? 1 : root.line();
      String slip = YamlSlip.hint(text, line);
      String why = root == null ? "the file is empty" : "expected \"quotas:\"";
      throw error(line, why, slip.isEmpty() ? FIRST_LINE : slip);
    }
    requireKnown(top, List.of("quotas"));
    Field list = Objects.requireNonNull(top.fields().get("quotas"));
    if (!(list.value() instanceof Sequence items)) {
      throw error(list.line(), "quotas is not a list", "begin each quota with \"- prefix:\", or write \"quotas: []\"");
    }
    Map<Bytes, Integer> lines = new HashMap<>();
    List<Quota> quotas = new ArrayList<>();
    for (YamlNode item : items.items()) {
      Quota quota = quotaOf(item);
      Integer earlier = lines.put(quota.prefix(), item.line());
      if (earlier != null) {
        throw error(item.line(), "line " + earlier + " has the same prefix", "give each prefix one quota");
      }
      if (lines.size() > QUOTAS_MAX) {
        throw error(item.line(), "more than " + QUOTAS_MAX + " quotas", "");
      }
      quotas.add(quota);
    }
    return List.copyOf(quotas);
  }

  private static Quota quotaOf(YamlNode item) throws ValueException {
    if (!(item instanceof Mapping mapping)) {
      throw error(item.line(), "expected a quota", "write \"- prefix: /app/\", and below it \"bytes: 100Mi\"");
    }
    requireKnown(mapping, KEYS);
    Scalar bytes = value(mapping, "bytes");
    Scalar keys = value(mapping, "keys");
    Bytes prefix = prefixOf(mapping);
    boolean countsHistory = truth(mapping, "history");
    if (bytes == null && keys == null) {
      throw error(item.line(), "the quota has no limit", "give it bytes, keys or both");
    }
    if (bytes == null && countsHistory) {
      throw error(item.line(), "history counts only towards bytes", "give the quota bytes");
    }
    return new Quota(
        prefix, bytes == null ? -1 : size(bytes), keys == null ? -1 : whole("keys", keys), countsHistory,
        truth(mapping, "warn-only"));
  }

  /// Null if the key is absent.
  private static @Nullable Scalar value(Mapping mapping, String key) throws ValueException {
    Field field = mapping.fields().get(key);
    if (field == null) {
      return null;
    }
    if (!(field.value() instanceof Scalar word) || YamlWords.isNull(word)) {
      throw error(field.line(), key + " needs one value", key.equals("prefix") ? "write \"\" for all keys" : "");
    }
    return word;
  }

  private static Bytes prefixOf(Mapping mapping) throws ValueException {
    Scalar text = value(mapping, "prefix");
    Scalar hex = value(mapping, "prefix-hex");
    if (text != null && hex != null) {
      throw error(hex.line(), "the quota has both prefix and prefix-hex", "begin each quota with \"- \"");
    }
    Scalar given = text != null ? text : hex;
    if (given == null) {
      throw error(mapping.line(), "the quota has no prefix", "only the first line of a quota begins with \"- \"");
    }
    Bytes prefix = text != null ? textPrefix(text) : hexPrefix(given);
    if (prefix.size() > PREFIX_BYTES_MAX) {
      throw error(given.line(), "the prefix is longer than " + PREFIX_BYTES_MAX + " bytes", "");
    }
    return prefix;
  }

  /// A prefix with a mistake matches no key, and so limits nothing. Quotes say that an unusual prefix is meant.
  private static Bytes textPrefix(Scalar word) throws ValueException {
    if (word.plain() && UNUSUAL.matcher(word.text()).find()) {
      throw error(
          word.line(), "the prefix " + GoQuote.of(word.text()) + " has a space, a quote or a wildcard",
          "each character counts as itself; if that is meant, put the prefix in straight quotes");
    }
    return Bytes.utf8(word.text());
  }

  private static Bytes hexPrefix(Scalar word) throws ValueException {
    try {
      return Bytes.wrap(HexFormat.of().parseHex(word.text()));
    } catch (IllegalArgumentException e) {
      throw invalid("prefix-hex", word, "write two hexadecimal digits for each byte, such as \"00ff\"");
    }
  }

  private static long size(Scalar word) throws ValueException {
    try {
      return YamlWords.number(word.text().strip()) != null ? whole("bytes", word) : ByteSize.parse(word.text());
    } catch (ParseException e) {
      throw invalid("bytes", word, String.valueOf(e.getMessage()));
    }
  }

  /// `1.000` is a thousand in many countries, and `010` is eight in YAML 1.1, so both are refused.
  private static long whole(String key, Scalar word) throws ValueException {
    String text = word.text().strip();
    if (!text.matches("0|[1-9](_?\\d){0,17}")) {
      throw invalid(key, word, "write a whole number such as 10000, or leave " + key + " out for no limit");
    }
    return Long.parseLong(text.replace("_", ""));
  }

  private static boolean truth(Mapping mapping, String key) throws ValueException {
    Scalar word = value(mapping, key);
    if (word == null) {
      return false;
    }
    Boolean truth = YamlWords.truth(word.text().strip());
    if (truth == null) {
      throw invalid(key, word, "write true or false");
    }
    return truth;
  }

  private static ValueException invalid(String key, Scalar word, String hint) {
    return error(word.line(), "invalid value " + GoQuote.of(word.text()) + " for " + key, hint);
  }
}
