package dev.kvorum.ctl;

import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyValue;
import dev.kvorum.env.NativeText;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// The output of `history`, `diff` and `revert`: lines with quoted keys and values, or one JSON object on each line.
final class UndoDisplay {
  private final Display display;
  private final Output out;
  private final boolean isJson;
  private final long valueBytesMax;

  /// @param valueBytesMax 0 for no limit
  UndoDisplay(Display display, long valueBytesMax) throws ToolException {
    this.display = display;
    this.out = display.out();
    this.isJson = display.format() == Display.Format.JSON;
    this.valueBytesMax = valueBytesMax <= 0 ? Long.MAX_VALUE : valueBytesMax;
    if (!isJson && display.format() != Display.Format.SIMPLE) {
      throw display.unsupported();
    }
  }

  void change(HistoryEntry.Change change) {
    KeyValue keyValue = change.keyValue();
    String type = change.isDeletion() ? "DELETE" : "PUT";
    if (isJson) {
      end(field(begin(type, change), "kv", keyValue));
    } else {
      out.line(moment(change) + " " + type + " " + (change.isDeletion() ? quote(keyValue.key()) : text(keyValue)));
    }
  }

  void revision(HistoryEntry.Change first, long puts, long deletions) {
    Bytes key = first.keyValue().key();
    if (isJson) {
      Json json = begin("REVISION", first).number("puts", puts).number("deletes", deletions);
      end(json.name("first_key").bytes(key.toByteArray()));
    } else {
      String more = puts + deletions > 1 ? ", ..." : "";
      out.line(moment(first) + " put " + puts + ", deleted " + deletions + ": " + quote(key) + more);
    }
  }

  void gap(HistoryEntry.Gap gap) {
    if (isJson) {
      end(begin("GAP").number("from", gap.from()).number("to", gap.to()).text("reason", gap.reason()));
    } else {
      out.line(gap.from() + "-" + gap.to() + " GAP " + gap.reason());
    }
  }

  /// Null stands for an absent key.
  void difference(@Nullable KeyValue before, @Nullable KeyValue after) {
    if (isJson) {
      Json json = begin(before == null ? "CREATE" : after == null ? "DELETE" : "UPDATE");
      end(field(field(json, "prev_kv", before), "kv", after));
      return;
    }
    if (before != null) {
      out.line("- " + text(before) + " (revision " + before.modRevision() + ")");
    }
    if (after != null) {
      out.line("+ " + text(after) + " (revision " + after.modRevision() + ")");
    }
  }

  void skipped(Bytes key, String reason) {
    if (isJson) {
      end(begin("SKIP").name("key").bytes(key.toByteArray()).text("reason", reason));
    } else {
      out.line("! " + quote(key) + " skipped: " + reason);
    }
  }

  void result(long reverted, long skipped) {
    if (isJson) {
      end(begin("RESULT").number("reverted", reverted).number("skipped", skipped));
    } else {
      out.line("Reverted " + keyCount(reverted) + ", skipped " + skipped);
    }
  }

  static String keyCount(long count) {
    return count + (count == 1 ? " key" : " keys");
  }

  private static String moment(HistoryEntry.Change change) {
    return change.revision() + (change.time() == null ? "" : " " + change.time().text(ZoneId.systemDefault()));
  }

  private String text(KeyValue keyValue) {
    Bytes value = keyValue.value();
    String shown =
        value.size() <= valueBytesMax
            ? quote(value)
            : quote(Bytes.of(Arrays.copyOf(value.toByteArray(), (int) valueBytesMax)))
                + "... (" + value.size() + " bytes)";
    String lease = keyValue.lease() == 0 ? "" : " lease " + HexFormat.of().toHexDigits(keyValue.lease());
    return quote(keyValue.key()) + " " + shown + lease;
  }

  private String quote(Bytes bytes) {
    return display.isHex()
        ? "\"" + HexFormat.of().withPrefix("\\x").formatHex(bytes.toByteArray()) + "\""
        : GoText.quote(NativeText.decode(bytes.toByteArray()));
  }

  private Json begin(String type) {
    return display.json().begin('{').text("type", type);
  }

  private Json begin(String type, HistoryEntry.Change change) {
    Json json = begin(type).number("revision", change.revision());
    ChangeTime time = change.time();
    if (time == null) {
      return json;
    }
    return time.isPrecise()
        ? json.text("time", time.text(ZoneOffset.UTC))
        : json.text("earliest_time", ChangeTime.text(time.earliestMillis(), ZoneOffset.UTC))
            .text("latest_time", ChangeTime.text(time.latestMillis(), ZoneOffset.UTC));
  }

  private static Json field(Json json, String name, @Nullable KeyValue keyValue) {
    if (keyValue == null) {
      return json;
    }
    json.name(name).begin('{').name("key").bytes(keyValue.key().toByteArray());
    json.number("create_revision", keyValue.createRevision()).number("mod_revision", keyValue.modRevision());
    json.number("version", keyValue.version()).name("value").bytes(keyValue.value().toByteArray());
    return json.number("lease", keyValue.lease()).end('}');
  }

  private static void end(Json json) {
    json.end('}').line();
  }
}
