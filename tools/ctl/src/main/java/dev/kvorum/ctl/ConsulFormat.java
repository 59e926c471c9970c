package dev.kvorum.ctl;

import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the array that `consul kv export` and Consul's HTTP API write, and that `consul kv import` takes.
final class ConsulFormat {
  private static final Set<String> TEXTS = Set.of("key", "value", "session", "namespace", "partition");
  /// The last two are not Consul's. They show that the entry comes from etcd, whose keys are base64.
  private static final Set<String> NUMBERS =
      Set.of("flags", "lockindex", "createindex", "modifyindex", "create_revision", "mod_revision");

  private final JsonStream json;
  private final ImportWarnings warnings;
  private final ImportEntries.Visitor out;
  private @Nullable List<String> firstScope;

  ConsulFormat(JsonStream json, ImportWarnings warnings, ImportEntries.Visitor out) {
    this.json = json;
    this.warnings = warnings;
    this.out = out;
  }

  void read() throws ToolException, IOException {
    ForeignEntries entries = new ForeignEntries(json, TEXTS, NUMBERS, warnings);
    if (!json.takeNull()) {
      json.each("[]", () -> add(entries.next()));
    }
  }

  private void add(ForeignEntries.Entry entry) throws ToolException, IOException {
    long line = entry.line();
    if (!entry.isZero("create_revision") || !entry.isZero("mod_revision")) {
      throw JsonStream.error(line, "this entry is etcd's, not Consul's; import the whole output of `get -w json`");
    }
    List<String> scope =
        Stream.of("namespace", "partition").map(entry::text).map(name -> name.isEmpty() ? "default" : name).toList();
    if (firstScope != null && !firstScope.equals(scope)) {
      throw JsonStream.error(line, "a second namespace or partition begins; import each with its own --prefix");
    }
    firstScope = scope;
    if (!entry.isZero("flags")) {
      warnings.add("ignoring Consul's flags of %s", "etcd has no flags");
    }
    if (!entry.text("session").isEmpty()) {
      warnings.add("ignoring Consul's locks on %s", "the first is on line " + line);
    }
    out.visit(new ImportEntries.Entry(line, Bytes.of(entry.text("key")), entry.bytes("value")));
  }
}
