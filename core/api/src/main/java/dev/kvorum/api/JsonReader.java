package dev.kvorum.api;

import dev.kvorum.api.JsonTokens.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads a small JSON document into a tree, and the members of its objects as Go reads them into a struct.
///
/// A value is a `Map<String, Object>` (with names in lower case, because Go ignores their case), a `List<Object>`, a
/// `String`, a number as a [Literal], a `Boolean`, or null.
public final class JsonReader {
  private static final int DEPTH_MAX = 100;

  private final JsonTokens tokens = new JsonTokens();

  /// A number as it was written.
  public record Literal(String text) {}

  /// @throws IOException when `text` is not one JSON value
  private JsonReader(String text) throws IOException {
    byte[] json = text.getBytes(StandardCharsets.UTF_8);
    try {
      JsonGrammar.checkDocument(json);
    } catch (EtcdException e) {
      throw new IOException("JSON: " + e.getMessage(), e);
    }
    tokens.continueWith(json, 0, json.length);
  }

  /// @throws IOException when `text` is not one JSON object
  public static Map<String, @Nullable Object> object(String text) throws IOException {
    return toObject(document(text));
  }

  /// @throws IOException when `text` is neither an array of objects nor `null`, which stands for an empty one
  public static List<Map<String, @Nullable Object>> objects(String text) throws IOException {
    Object value = document(text);
    if (value != null && !(value instanceof List<?>)) {
      throw new IOException("JSON: not an array");
    }
    List<Map<String, @Nullable Object>> objects = new ArrayList<>();
    for (Object element : value instanceof List<?> list ? list : List.of()) {
      objects.add(toObject(element));
    }
    return objects;
  }

  /// The members of an object, with their names in the original case and their values as JSON text.
  ///
  /// @throws IOException when `text` is not one JSON object
  public static Map<String, String> rawMembers(String text) throws IOException {
    JsonReader reader = new JsonReader(text);
    if (reader.next() != Kind.OBJECT) {
      throw new IOException("JSON: not an object");
    }
    Map<String, String> members = new LinkedHashMap<>();
    while (reader.next() != Kind.OBJECT_END) {
      String name = reader.string();
      Kind kind = reader.next();
      int start = reader.tokens.start();
      reader.value(kind, 1);
      members.put(name, reader.tokens.rawFrom(start));
    }
    return members;
  }

  /// The content of a JSON string. Any other JSON value is returned as it is.
  public static String unquote(String text) throws IOException {
    return document(text) instanceof String content ? content : text;
  }

  private static @Nullable Object document(String text) throws IOException {
    JsonReader reader = new JsonReader(text);
    return reader.value(reader.next(), 0);
  }

  private static Map<String, @Nullable Object> toObject(@Nullable Object value) throws IOException {
    if (value instanceof Map<?, ?>) {
      @SuppressWarnings("unchecked") // value() makes no other maps
      Map<String, @Nullable Object> object = (Map<String, @Nullable Object>) value;
      return object;
    }
    throw new IOException("JSON: not an object");
  }

  public static long unsigned(Map<String, @Nullable Object> object, String name) throws IOException {
    Object value = object.get(name);
    return value == null ? 0 : toUnsigned(value, name);
  }

  public static long signed(Map<String, @Nullable Object> object, String name) throws IOException {
    Object value = object.get(name);
    try {
      return value == null ? 0 : Long.parseLong(digits(value));
    } catch (NumberFormatException e) {
      throw new IOException("JSON: " + name + " is no integer", e);
    }
  }

  /// @return an empty object when absent or null
  public static Map<String, @Nullable Object> nested(Map<String, @Nullable Object> object, String name)
      throws IOException {
    Object value = object.get(name);
    return value == null ? Map.of() : toObject(value);
  }

  public static boolean flag(Map<String, @Nullable Object> object, String name) throws IOException {
    Object value = object.get(name);
    if (value != null && !(value instanceof Boolean)) {
      throw new IOException("JSON: " + name + " is no boolean");
    }
    return Boolean.TRUE.equals(value);
  }

  public static String text(Map<String, @Nullable Object> object, String name) throws IOException {
    Object value = object.get(name);
    if (value != null && !(value instanceof String)) {
      throw new IOException("JSON: " + name + " is no string");
    }
    return value == null ? "" : (String) value;
  }

  /// @return null when absent or null
  public static @Nullable List<String> texts(Map<String, @Nullable Object> object, String name) throws IOException {
    Object value = object.get(name);
    if (value == null) {
      return null;
    }
    if (!(value instanceof List<?> list)) {
      throw new IOException("JSON: " + name + " is no array");
    }
    List<String> texts = new ArrayList<>();
    for (Object element : list) {
      texts.add(element instanceof String string ? string : "");
    }
    return texts;
  }

  public static List<Long> unsigneds(Map<String, @Nullable Object> object, String name) throws IOException {
    Object value = object.get(name);
    if (value == null) {
      return List.of();
    }
    if (!(value instanceof List<?> list)) {
      throw new IOException("JSON: " + name + " is no array");
    }
    List<Long> numbers = new ArrayList<>();
    for (Object element : list) {
      numbers.add(element == null ? 0L : toUnsigned(element, name));
    }
    return numbers;
  }

  private static long toUnsigned(Object value, String name) throws IOException {
    try {
      return Long.parseUnsignedLong(digits(value));
    } catch (NumberFormatException e) {
      throw new IOException("JSON: " + name + " is no unsigned number", e);
    }
  }

  /// Empty for a value that is no number.
  private static String digits(Object value) {
    return value instanceof Literal number ? number.text() : "";
  }

  private Kind next() {
    tokens.hasNext(); // the grammar has seen the whole document
    return tokens.next();
  }

  private String string() {
    return JsonTokens.unescape(tokens.raw());
  }

  /// Reads the value that begins with the current token, inside `depth` objects and arrays.
  private @Nullable Object value(Kind kind, int depth) throws IOException {
    if (depth == DEPTH_MAX && (kind == Kind.OBJECT || kind == Kind.ARRAY)) {
      throw new IOException("JSON: exceeded max depth");
    }
    return switch (kind) {
      case OBJECT -> members(depth + 1);
      case ARRAY -> elements(depth + 1);
      case TEXT -> string();
      case NUMBER -> new Literal(tokens.raw());
      case BOOL -> Boolean.valueOf(tokens.raw());
      default -> null;
    };
  }

  private Map<String, @Nullable Object> members(int depth) throws IOException {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    while (next() != Kind.OBJECT_END) {
      String name = string().toLowerCase(Locale.ROOT);
      members.put(name, value(next(), depth));
    }
    return members;
  }

  private List<@Nullable Object> elements(int depth) throws IOException {
    List<@Nullable Object> elements = new ArrayList<>();
    for (Kind kind = next(); kind != Kind.ARRAY_END; kind = next()) {
      elements.add(value(kind, depth));
    }
    return elements;
  }
}
