package dev.kvorum.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes one JSON object as Go's `encoding/json` would, to the byte: no spaces, fields in the order given, strings as
/// [GoJson] quotes them.
public final class JsonWriter {
  private final StringBuilder out = new StringBuilder(128).append('{');

  /// An unsigned 64-bit number, in decimal.
  public JsonWriter unsigned(String name, long value) {
    name(name).append(Long.toUnsignedString(value));
    return this;
  }

  public JsonWriter signed(String name, long value) {
    name(name).append(value);
    return this;
  }

  public JsonWriter flag(String name, boolean value) {
    name(name).append(value);
    return this;
  }

  public JsonWriter text(String name, String value) {
    name(name);
    GoJson.quote(value, out);
    return this;
  }

  public JsonWriter texts(String name, @Nullable List<String> values) {
    name(name).append(values == null ? "null" : GoJson.quoteAll(values));
    return this;
  }

  public JsonWriter nested(String name, JsonWriter object) {
    name(name).append(object.finish());
    return this;
  }

  public JsonWriter unsigneds(String name, List<Long> values) {
    name(name).append('[');
    for (int i = 0; i < values.size(); i++) {
      out.append(i > 0 ? "," : "").append(Long.toUnsignedString(values.get(i)));
    }
    out.append(']');
    return this;
  }

  public String finish() {
    return out.append('}').toString();
  }

  private StringBuilder name(String name) {
    if (out.length() > 1) {
      out.append(',');
    }
    GoJson.quote(name, out);
    return out.append(':');
  }
}
