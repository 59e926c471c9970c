package dev.kvorum.ctl;

import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import dev.kvorum.ctl.ImportEntries.Entry;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Reads and checks the file of an import: an object in the [ExportFormat] or the [GetFormat], or an array in the
/// [ConsulFormat].
final class ImportFile {
  private static final Set<String> EXPORT_MEMBERS = Set.of("encoding-check", "keys");
  private static final int ESCAPE_LENGTH = 6;

  private final JsonStream json;
  private final String prefix;
  private final int entryBytesMax;
  private final ImportEntries entries;
  private final ImportWarnings warnings = new ImportWarnings();

  /// @param prefix as [NativeText]; empty for none
  ImportFile(InputStream in, String prefix, int entryBytesMax, ImportEntries entries) throws IOException {
    this.json = new JsonStream(in, (long) ESCAPE_LENGTH * entryBytesMax);
    this.prefix = prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
    this.entryBytesMax = entryBytesMax;
    this.entries = entries;
  }

  /// @param takesLeased whether to import the keys that have a lease in the file
  void read(boolean takesLeased, Output err) throws ToolException, IOException {
    boolean isConsuls = json.peek() == '[' || json.peek() == 'n';
    if (isConsuls) {
      new ConsulFormat(json, warnings, this::add).read();
    } else if (json.peek() == '{') {
      readObject(new GetFormat(json, takesLeased, warnings, this::add));
    } else {
      throw json.expected("the JSON of `etcdctl export`, `etcdctl get -w json` or `consul kv export`");
    }
    json.end();
    entries.dropRepeatedKeys((entry, earlier) -> {
      if (!isConsuls) {
        throw entry.error("is also on line " + earlier);
      }
      warnings.add(
          "ignoring the earlier values of %s",
          ExportFormat.key(entry.key()) + " is on lines " + earlier + " and " + entry.line());
    });
    warnings.show(err);
  }

  private void readObject(GetFormat get) throws ToolException, IOException {
    Set<String> names = new HashSet<>();
    json.each("{}", () -> {
      String name = json.name();
      if (!names.add(name) || !(EXPORT_MEMBERS.containsAll(names) || GetFormat.MEMBERS.containsAll(names))) {
        throw json.error(
            "unexpected member " + ExportFormat.quote(name) + "; all keys belong in one \"keys\" or \"kvs\"");
      } else if (GetFormat.MEMBERS.contains(name)) {
        get.readMember(name);
      } else if (name.equals("keys")) {
        json.each("{}", this::readExportEntry);
      } else if (!json.string().equals(ExportFormat.ENCODING_CHECK)) {
        throw json.error("a shell or an editor has changed the characters outside ASCII; in PowerShell, use cmd /c");
      }
    });
    if (EXPORT_MEMBERS.containsAll(names) && !names.contains("keys")) {
      throw json.error("the member \"keys\" is missing");
    }
    get.requireValues();
  }

  private void readExportEntry() throws ToolException, IOException {
    long line = json.line();
    String name = json.name();
    boolean isText = !name.startsWith(ExportFormat.BASE64_KEY);
    Bytes key = isText ? Bytes.of(name) : base64(line, name.substring(ExportFormat.BASE64_KEY.length()));
    Bytes value =
        switch (json.peek()) {
          case '[' -> readLines(line);
          case '{' -> readBinary(line);
          default -> Bytes.of(json.string());
        };
    add(new Entry(line, key, value));
  }

  private Bytes readLines(long line) throws ToolException, IOException {
    StringBuilder text = new StringBuilder();
    json.each("[]", () -> requireFit(line, text.append(json.string()).append('\n').length() - 1));
    return Bytes.of(text.substring(0, Math.max(0, text.length() - 1)));
  }

  private Bytes readBinary(long line) throws ToolException, IOException {
    List<String> texts = new ArrayList<>();
    json.each("{}", () -> {
      String name = json.name();
      if (!name.equalsIgnoreCase("base64") || !texts.isEmpty()) {
        throw json.error("unexpected member " + ExportFormat.quote(name) + "; this object takes one \"base64\"");
      }
      texts.add(json.string());
    });
    if (texts.isEmpty()) {
      throw json.error("the member \"base64\" is missing");
    }
    return base64(line, texts.getFirst());
  }

  /// Like Go, it skips line breaks and requires the padding. Without that, most plain words would be valid.
  static Bytes base64(long line, String lines) throws ToolException {
    String text = lines.replace("\n", "").replace("\r", "");
    try {
      if (text.length() % 4 == 0) {
        return Bytes.of(Base64.getDecoder().decode(text));
      }
    } catch (IllegalArgumentException e) {
      // reported below
    }
    throw JsonStream.error(line, "invalid base64");
  }

  private void add(Entry entry) throws ToolException, IOException {
    if (entry.key().isEmpty()) {
      throw JsonStream.error(entry.line(), "the key is empty");
    }
    Bytes target = entry.key();
    if (!prefix.isEmpty()) {
      String name = NativeText.decode(target.toByteArray());
      target = Bytes.of(NativeText.encode(prefix + name.substring(name.startsWith("/") ? 1 : 0)));
    }
    requireFit(entry.line(), (long) target.size() + entry.value().size());
    entries.add(new Entry(entry.line(), target, entry.value()));
  }

  private void requireFit(long line, long bytes) throws ToolException {
    if (bytes > entryBytesMax) {
      throw JsonStream.error(line, "the value is too large for --max-request-bytes (" + entryBytesMax + ")");
    }
  }
}
