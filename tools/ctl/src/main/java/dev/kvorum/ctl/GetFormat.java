package dev.kvorum.ctl;

import dev.kvorum.cli.ToolException;
import java.io.IOException;
import java.util.Set;

/// Reads the members of a `RangeResponse`, as `etcdctl get -w json` and the JSON gateway write it.
final class GetFormat {
  static final Set<String> MEMBERS = Set.of("header", "kvs", "more", "count");

  private static final Set<String> TEXTS = Set.of("key", "value");
  private static final Set<String> NUMBERS = Set.of("create_revision", "mod_revision", "version", "lease");

  private final JsonStream json;
  private final boolean takesLeased;
  private final ImportWarnings warnings;
  private final ImportEntries.Visitor out;
  private boolean hasCount;
  private boolean hasKeys;
  private boolean hasValues;

  GetFormat(JsonStream json, boolean takesLeased, ImportWarnings warnings, ImportEntries.Visitor out) {
    this.json = json;
    this.takesLeased = takesLeased;
    this.warnings = warnings;
    this.out = out;
  }

  /// @param name one of [#MEMBERS]
  void readMember(String name) throws ToolException, IOException {
    if (json.takeNull()) {
      return;
    }
    switch (name) {
      case "kvs" -> {
        ForeignEntries entries = new ForeignEntries(json, TEXTS, NUMBERS, warnings);
        json.each("[]", () -> add(entries.next()));
      }
      case "count" -> hasCount = !json.integer().equals("0");
      case "more" -> {
        if (json.truth()) {
          warnings.add("the file has only a part of its range", "it was read with a limit");
        }
      }
      default -> json.skip();
    }
  }

  private void add(ForeignEntries.Entry entry) throws ToolException, IOException {
    ImportEntries.Entry decoded = new ImportEntries.Entry(entry.line(), entry.bytes("key"), entry.bytes("value"));
    hasKeys = true;
    hasValues |= entry.members().containsKey("value");
    if (takesLeased || entry.isZero("lease")) {
      out.visit(decoded);
    } else {
      warnings.add(
          "leaving out %s with a lease",
          "the first is " + ExportFormat.key(decoded.key()) + "; --with-leased imports them as permanent keys");
    }
  }

  /// etcd omits an empty value, so a file of only empty values looks like one of `--keys-only`.
  void requireValues() throws ToolException {
    if (hasKeys && !hasValues) {
      throw json.error("no key has a value, as after `get --keys-only`; if all values are empty, use `etcdctl export`");
    } else if (hasCount && !hasKeys) {
      throw json.error("the file has a count but no keys, as after `get --count-only`");
    }
  }
}
