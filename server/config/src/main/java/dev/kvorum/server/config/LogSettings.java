package dev.kvorum.server.config;

import dev.kvorum.api.JsonReader;
import dev.kvorum.env.GoQuote;
import dev.kvorum.server.config.ServerConfig.Audit;
import dev.kvorum.server.config.ServerConfig.LogRotation;
import dev.kvorum.server.config.ServerConfig.Logging;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Validates and reads the logging settings, which etcd checks first.
final class LogSettings {
  private static final List<String> LEVELS = List.of("debug", "info", "warn", "error", "panic", "fatal");
  private static final String JOURNAL = "systemd/journal";
  private static final List<String> STREAMS = List.of("default", "stderr", "stdout", JOURNAL);

  private LogSettings() {}

  /// An unknown log level. etcd exits with code 2.
  static final class UnknownLevelException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String hint;

    UnknownLevelException(String message, String hint) {
      super(GoText.shortened(message));
      this.hint = hint;
    }

    String hint() {
      return hint;
    }
  }

  static void check(ConfigValues values) throws ValueException {
    String logger = values.text("logger");
    if (!logger.equals("zap")) {
      throw new ValueException(
          logger.equals("capnslog")
              ? "--logger=capnslog is removed in v3.5"
              : "unknown logger option " + GoQuote.of(logger),
          Allowed.hint(values, "logger"));
    }
    List<String> outputs = values.fileNames("log-outputs").stream().map(LogSettings::outputOf).toList();
    values.rewrite("log-outputs", outputs);
    if (outputs.size() > 1 && outputs.contains("default")) {
      throw new ValueException("multi logoutput for \"default\" is not supported yet");
    }
    boolean rotate = values.bool("enable-log-rotation");
    if (rotate) {
      checkRotation(outputs);
      rotation(values.text("log-rotation-config-json"));
    }
    String format = values.text("log-format");
    if (!format.isEmpty() && !format.equals("json") && !format.equals("console")) {
      throw new ValueException(
          "unknown log format: " + format + ", supported values json, console", Allowed.hint(values, "log-format"));
    }
    if (outputs.size() > 1 && outputs.contains(JOURNAL)) {
      throw new ValueException(
          "running with systemd/journal but other '--log-outputs' values ("
              + outputs.stream().map(GoQuote::of).toList().toString().replace(", ", " ")
              + ") are configured with 'default'; override 'default' value with something else");
    }
    checkLevel(values);
  }

  private static void checkLevel(ConfigValues values) {
    String level = values.text("log-level").strip();
    switch (level.toLowerCase(Locale.ROOT)) {
      // other names that zap has
      case "warning" -> values.rewrite("log-level", "warn");
      case "dpanic" -> values.rewrite("log-level", "panic");
      case "" -> values.rewrite("log-level", "info");
      default -> {
        if (!LEVELS.contains(level)) {
          throw new UnknownLevelException(
              "unrecognized level: " + GoQuote.of(level), Allowed.hint(values, "log-level"));
        }
      }
    }
  }

  /// @throws ValueException when rotation is on and its settings are no such settings
  static Logging read(ConfigValues values) throws ValueException {
    boolean rotate = values.bool("enable-log-rotation");
    return new Logging(
        values.fileNames("log-outputs"),
        values.text("log-level"),
        values.text("log-format").equals("console"),
        rotate,
        rotate ? rotation(values.text("log-rotation-config-json")) : LogRotation.NONE);
  }

  /// @throws ValueException when there is an audit log and its rotation is invalid
  static Audit audit(ConfigValues values) throws ValueException {
    String path = values.fileName("audit-log-path");
    return path.isEmpty() ? Audit.NONE : new Audit(path, rotation(values.text("audit-log-rotation-config-json")));
  }

  /// `Stderr` is no file.
  private static String outputOf(String given) {
    for (String stream : STREAMS) {
      if (stream.equalsIgnoreCase(given)) {
        return stream;
      }
    }
    return given;
  }

  private static void checkRotation(List<String> outputs) throws ValueException {
    long files = outputs.stream().filter(output -> !STREAMS.contains(output)).count();
    if (files > 1 || (files == 0 && outputs.size() == 1)) {
      throw new ValueException(
          "--log-outputs requires a single file path when --log-rotate-config-json is defined");
    }
  }

  private static LogRotation rotation(String json) throws ValueException {
    Map<String, @Nullable Object> fields;
    try {
      fields = JsonReader.object(json);
    } catch (IOException e) {
      String cause = String.valueOf(e.getMessage()).replaceFirst("^JSON: ", "");
      throw new ValueException("improperly formatted log rotation config: " + cause);
    }
    return new LogRotation(
        number(fields, "maxsize"),
        number(fields, "maxage"),
        number(fields, "maxbackups"),
        bool(fields, "localtime"),
        bool(fields, "compress"));
  }

  private static int number(Map<String, @Nullable Object> settings, String key) throws ValueException {
    return switch (settings.get(key)) {
      case null -> 0;
      case JsonReader.Literal number -> (int) Double.parseDouble(number.text());
      case Object other -> throw wrongType(other, key, "int");
    };
  }

  private static boolean bool(Map<String, @Nullable Object> settings, String key) throws ValueException {
    return switch (settings.get(key)) {
      case null -> false;
      case Boolean flag -> flag;
      case Object other -> throw wrongType(other, key, "bool");
    };
  }

  private static ValueException wrongType(Object value, String key, String wanted) {
    String found =
        switch (value) {
          case Boolean ignored -> "bool";
          case JsonReader.Literal ignored -> "number";
          case String ignored -> "string";
          case Map<?, ?> ignored -> "object";
          default -> "array";
        };
    return new ValueException(
        "invalid log rotation config: json: cannot unmarshal " + found
            + " into Go struct field logRotationConfig.Logger." + key + " of type " + wanted);
  }
}
