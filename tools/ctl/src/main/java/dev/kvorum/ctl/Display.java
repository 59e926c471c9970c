package dev.kvorum.ctl;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import java.util.Locale;

/// How answers are shown, by `-w` and `--hex`.
///
/// A command writes the formats that are its own, `simple` first, and leaves the rest to [#whole]:
///
/// ```java
/// switch (display.format()) {
///   case SIMPLE -> out.line("Role " + role + " created");
///   case FIELDS -> display.fields().header(answer);
///   default -> display.whole(Shape.BARE, answer);
/// }
/// ```
record Display(Format format, boolean isHex, Output out) {
  enum Format {
    SIMPLE,
    FIELDS,
    JSON,
    PROTOBUF,
    TABLE;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static Display of(Invocation call) throws ToolException {
    Format format =
        switch (call.text("write-out")) {
          case "simple" -> Format.SIMPLE;
          case "fields" -> Format.FIELDS;
          case "json" -> Format.JSON;
          case "protobuf" -> Format.PROTOBUF;
          case "table" -> Format.TABLE;
          default -> throw new ToolException(ExitStatus.BAD_FEATURE, "unsupported output format");
        };
    return new Display(format, call.truth("hex"), call.out());
  }

  /// An answer as it came, in JSON or its own encoding.
  ///
  /// @throws ToolException in every other format
  void whole(Shape shape, Message answer) throws ToolException, WireFormatException {
    switch (format) {
      case JSON -> json().message(shape, answer).line();
      case PROTOBUF -> answer.writeTo(out);
      default -> throw unsupported();
    }
  }

  Json json() {
    return new Json(out);
  }

  Fields fields() {
    return new Fields(out, isHex);
  }

  /// What a command says that does not know this format.
  ToolException unsupported() {
    return new ToolException(ExitStatus.BAD_FEATURE, format.label() + " not supported as output format");
  }
}
