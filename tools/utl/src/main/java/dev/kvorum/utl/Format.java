package dev.kvorum.utl;

import dev.kvorum.api.GoJson;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Table;
import dev.kvorum.cli.ToolException;
import java.util.List;

/// How answers are written: `--write-out`.
enum Format {
  SIMPLE,
  FIELDS,
  JSON,
  TABLE,
  PROTOBUF;

  /// One item of output, which has a different name in each format.
  ///
  /// @param text for the readable formats
  /// @param value a number or a text, for the machine-readable formats
  record Item(String heading, String field, String property, String text, Object value) {
    Item(String heading, String field, String property, long value) {
      this(heading, field, property, Long.toString(value), value);
    }
  }

  /// @throws ToolException when there is no such format
  static Format of(Invocation call) throws ToolException {
    return switch (call.text("write-out")) {
      case "simple" -> SIMPLE;
      case "fields" -> FIELDS;
      case "json" -> JSON;
      case "table" -> TABLE;
      case "protobuf" -> PROTOBUF;
      default -> throw new ToolException(ExitStatus.BAD_FEATURE, "unsupported output format");
    };
  }

  void write(List<Item> items, Invocation call) throws ToolException {
    StringBuilder text = new StringBuilder();
    switch (this) {
      case SIMPLE -> {
        for (Item item : items) {
          text.append(text.isEmpty() ? "" : ", ").append(item.text());
        }
        text.append('\n');
      }
      case FIELDS -> {
        for (Item item : items) {
          text.append('"').append(item.field()).append("\" : ").append(item.value()).append('\n');
        }
      }
      case JSON -> json(items, text);
      case TABLE -> text.append(table(List.of(items)));
      case PROTOBUF -> throw new ToolException(ExitStatus.BAD_FEATURE, "protobuf not supported as output format");
    }
    call.out().text(text.toString());
  }

  /// One table, or one line or block for each row.
  ///
  /// @param rows at least one
  void writeRows(List<List<Item>> rows, Invocation call) throws ToolException {
    if (this == TABLE) {
      call.out().text(table(rows));
      return;
    }
    for (List<Item> row : rows) {
      write(row, call);
    }
  }

  private static String table(List<List<Item>> rows) {
    Table table = new Table(rows.getFirst().stream().map(Item::heading).toArray(String[]::new));
    rows.forEach(row -> table.row(row.stream().map(Item::text).toArray(String[]::new)));
    return table.text();
  }

  private static void json(List<Item> items, StringBuilder text) {
    char before = '{';
    for (Item item : items) {
      GoJson.quote(item.property(), text.append(before));
      text.append(':');
      if (item.value() instanceof String value) {
        GoJson.quote(value, text);
      } else {
        text.append(item.value());
      }
      before = ',';
    }
    text.append("}\n");
  }
}
