package dev.kvorum.ctl;

import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads and checks the file of an import: an object in the [ExportFormat], or the array of `consul kv export`.
final class ImportFile {
  private static final int ESCAPE_LENGTH = 6;

  private final JsonStream json;
  private final String prefix;
  private final int entryBytesMax;
  private final ImportEntries entries;
  private @Nullable List<String> consulScope;
  private long flagged;

  /// @param prefix as [NativeText]; empty for none
  ImportFile(InputStream in, String prefix, int entryBytesMax, ImportEntries entries) throws IOException {
    this.json = new JsonStream(in, (long) ESCAPE_LENGTH * entryBytesMax);
    this.prefix = prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
    this.entryBytesMax = entryBytesMax;
    this.entries = entries;
  }

  void read(Output warnings) throws ToolException, IOException {
    switch (json.peek()) {
      case '{' -> readExport();
      case '[' -> json.each("[]", this::readConsulEntry);
      default -> throw json.expected("the JSON of `etcdctl export` or `consul kv export`");
    }
    json.end();
    entries.requireDistinctKeys();
    if (flagged > 0) {
      warnings.line("Warning: ignoring Consul's flags of " + UndoDisplay.keyCount(flagged) + "; etcd has no flags");
    }
  }

  private void readExport() throws ToolException, IOException {
    Set<String> names = new HashSet<>();
    json.each("{}", () -> readExportMember(names));
    if (!names.contains("keys")) {
      throw json.error("the member \"keys\" is missing");
    }
  }

  private void readExportMember(Set<String> names) throws ToolException, IOException {
    String name = json.name();
    if (!names.add(name) || !(name.equals("keys") || name.equals("encoding-check"))) {
      throw json.error("unexpected member " + ExportFormat.quote(name) + "; all keys belong in one object \"keys\"");
    } else if (name.equals("keys")) {
      json.each("{}", this::readExportEntry);
    } else if (!json.string().equals(ExportFormat.ENCODING_CHECK)) {
      throw json.error("a shell or an editor has changed the characters outside ASCII; in PowerShell, use cmd /c");
    }
  }

  private void readExportEntry() throws ToolException, IOException {
    long line = json.line();
    String name = json.name();
    boolean isText = !name.startsWith(ExportFormat.BASE64_KEY);
    Bytes key = isText ? Bytes.of(name) : base64(name.substring(ExportFormat.BASE64_KEY.length()));
    switch (json.peek()) {
      case '[' -> add(line, key, readLines(line));
      case '{' -> add(line, key, readBinary());
      default -> add(line, key, Bytes.of(json.string()));
    }
  }

  private Bytes readLines(long line) throws ToolException, IOException {
    StringBuilder text = new StringBuilder();
    json.each("[]", () -> requireFit(line, text.append(json.string()).append('\n').length() - 1));
    return Bytes.of(text.substring(0, Math.max(0, text.length() - 1)));
  }

  private Bytes readBinary() throws ToolException, IOException {
    Map<String, String> members = new HashMap<>();
    json.each("{}", () -> readMember(members, List.of("base64")));
    return base64(required(members, "base64"));
  }

  private void readConsulEntry() throws ToolException, IOException {
    long line = json.line();
    Map<String, String> members = new HashMap<>();
    json.each("{}", () -> readMember(members, List.of("key", "flags", "value", "namespace", "partition")));
    List<String> scope = List.of(members.getOrDefault("namespace", ""), members.getOrDefault("partition", ""));
    if (consulScope != null && !consulScope.equals(scope)) {
      throw JsonStream.error(line, "a second namespace or partition begins; import each with its own --prefix");
    }
    consulScope = scope;
    flagged += members.getOrDefault("flags", "0").equals("0") ? 0 : 1;
    add(line, Bytes.of(required(members, "key")), base64(required(members, "value")));
  }

  /// Like Consul, it ignores the case of the name, and takes a null value for an empty one.
  private void readMember(Map<String, String> members, List<String> names) throws ToolException, IOException {
    String name = json.name().toLowerCase(Locale.ROOT);
    if (!names.contains(name) || members.containsKey(name)) {
      throw json.error("unexpected member " + ExportFormat.quote(name) + "; this object takes " + names);
    } else if (name.equals("flags")) {
      members.put(name, json.literal("[0-9]+", "a number"));
    } else if (name.equals("value") && json.peek() == 'n') {
      json.literal("null", "a string or null");
      members.put(name, "");
    } else {
      members.put(name, json.string());
    }
  }

  private String required(Map<String, String> members, String name) throws ToolException {
    String value = members.get(name);
    if (value == null) {
      throw json.error("the member \"" + name + "\" is missing");
    }
    return value;
  }

  /// The JDK also accepts text without padding, and so would decode most plain words.
  private Bytes base64(String text) throws ToolException {
    try {
      if (text.length() % 4 == 0) {
        return Bytes.of(Base64.getDecoder().decode(text));
      }
    } catch (IllegalArgumentException e) {
      // reported below
    }
    throw json.error("invalid base64");
  }

  private void add(long line, Bytes key, Bytes value) throws ToolException, IOException {
    if (key.isEmpty()) {
      throw JsonStream.error(line, "the key is empty");
    }
    Bytes target = key;
    if (!prefix.isEmpty()) {
      String name = NativeText.decode(key.toByteArray());
      target = Bytes.of(NativeText.encode(prefix + name.substring(name.startsWith("/") ? 1 : 0)));
    }
    requireFit(line, (long) target.size() + value.size());
    entries.add(new ImportEntries.Entry(line, target, value));
  }

  private void requireFit(long line, long bytes) throws ToolException {
    if (bytes > entryBytesMax) {
      throw JsonStream.error(line, "the value is too large for --max-request-bytes (" + entryBytesMax + ")");
    }
  }
}
