package dev.kvorum.ctl;

import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Reads the objects in which Consul and etcd list a key and its value, by the rules of Go's `encoding/json`: the case
/// of a name does not matter, a null is like a missing member, and unknown members are skipped.
///
/// Go would also lose a value whose member is misspelled or repeated. That is an error here.
final class ForeignEntries {
  private final JsonStream json;
  private final Set<String> texts;
  private final Set<String> numbers;
  private final ImportWarnings warnings;

  /// @param members the known ones, by their names in lower case; a null is empty
  record Entry(long line, Map<String, String> members) {
    String text(String name) {
      return members.getOrDefault(name, "");
    }

    boolean isZero(String name) {
      return text(name).isEmpty() || text(name).equals("0");
    }

    Bytes bytes(String name) throws ToolException {
      return ImportFile.base64(line, text(name));
    }
  }

  /// @param texts the known members that are strings
  /// @param numbers those that are numbers, which etcd's JSON gateway writes as strings
  ForeignEntries(JsonStream json, Set<String> texts, Set<String> numbers, ImportWarnings warnings) {
    this.json = json;
    this.texts = texts;
    this.numbers = numbers;
    this.warnings = warnings;
  }

  Entry next() throws ToolException, IOException {
    long line = json.line();
    Map<String, String> members = new HashMap<>();
    StringBuilder unknown = new StringBuilder();
    json.each("{}", () -> {
      String name = json.name();
      String folded = name.toLowerCase(Locale.ROOT);
      if (!texts.contains(folded) && !numbers.contains(folded)) {
        unknown.append(unknown.isEmpty() ? "the unknown member " + ExportFormat.quote(name) : "");
        json.skip();
      } else if (members.put(folded, value(numbers.contains(folded))) != null) {
        throw json.error("the member " + ExportFormat.quote(name) + " is repeated");
      }
    });
    return checked(new Entry(line, members), unknown.toString());
  }

  private String value(boolean isNumber) throws ToolException, IOException {
    return json.takeNull() ? "" : isNumber ? json.integer() : json.string();
  }

  /// @param unknown describes the first unknown member; empty if there is none
  private Entry checked(Entry entry, String unknown) throws ToolException {
    if (!entry.members().containsKey("key")) {
      throw JsonStream.error(entry.line(), "the entry has no \"key\"" + (unknown.isEmpty() ? "" : ", but " + unknown));
    } else if (unknown.isEmpty()) {
      return entry;
    } else if (!entry.members().containsKey("value") && !entry.text("key").endsWith("/")) {
      throw JsonStream.error(entry.line(), "the entry has no \"value\", but " + unknown);
    }
    warnings.add("ignoring unknown members of %s", "line " + entry.line() + " has " + unknown);
    return entry;
  }
}
