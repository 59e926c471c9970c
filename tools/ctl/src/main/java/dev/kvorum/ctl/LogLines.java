package dev.kvorum.ctl;

import dev.kvorum.api.GoJson;
import dev.kvorum.cli.Output;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;

/// Log lines on stderr, in the JSON format of etcd's `etcdctl`. Scripts that read stderr skip such lines.
final class LogLines {
  private LogLines() {}

  /// Writes a line with one field beside the message.
  static void write(Output err, String level, String message, String field, String value) {
    StringBuilder line = new StringBuilder("{\"level\":\"").append(level).append("\",\"ts\":\"");
    line.append(OffsetDateTime.ofInstant(Instant.now(), ZoneOffset.UTC)).append("\",\"msg\":");
    GoJson.quote(message, line);
    GoJson.quote(value, line.append(",\"").append(field).append("\":"));
    err.line(line.append("}").toString()).flush();
  }
}
