package dev.kvorum.node.audit;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EncodedFields;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.Pb;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.env.log.JsonText;
import dev.kvorum.member.host.AuditListener;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.metrics.Counter;
import dev.kvorum.member.metrics.MetricsRegistry;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.OutsideIdentity;
import dev.kvorum.node.log.LineWriter;
import dev.kvorum.node.log.RotatingFile;
import dev.kvorum.node.log.Rotation;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A line of JSON for each change that clients asked of this member, each log-in, and each request that was refused,
/// reads included:
///
/// ```json
/// {"ts":"2026-01-31T09:15:04.123456Z","user":"alice","remote":"127.0.0.1:51324",
///  "method":"etcdserverpb.KV/Put","key":"foo","code":"OK"}
/// ```
///
/// Requests never wait for the disk: a separate thread writes, with a buffer of some megabytes. The number of dropped
/// lines is logged in their place, and is a metric. The last requests before a crash may be missing.
public final class AuditLog implements AuditListener {
  private static final long END_MILLIS_MAX = 500;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSSX", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Clock clock;
  private final Counter lost;
  private final LineWriter writer;

  private AuditLog(RotatingFile file, Clock clock, MetricsRegistry metrics) {
    this.clock = clock;
    this.lost = metrics.counter("kvorum_audit_lines_lost_total", "Lines that the audit log has dropped.");
    this.writer = new LineWriter(file, this::lossLine);
  }

  /// Appends to the file, or creates it.
  ///
  /// @throws IOException when it cannot be opened
  public static AuditLog open(Path path, Rotation rotation, Clock clock, MetricsRegistry metrics) throws IOException {
    return new AuditLog(new RotatingFile(path, rotation, clock), clock, metrics);
  }

  /// Writes the pending lines that can be written at once. Later lines are lost.
  public void end() {
    writer.end(END_MILLIS_MAX);
  }

  @Override
  public void granted(Asked asked, @Nullable Encoded answer) {
    if (RequestFields.isDeed(asked.request())) {
      asked.caller().home().execute(() -> write(asked, answer, null));
    }
  }

  @Override
  public void refused(Asked asked, EtcdException why) {
    asked.caller().home().execute(() -> write(asked, null, why));
  }

  /// A step that the member has taken by itself. Any thread.
  public void healing(HealingEvent event) {
    StringBuilder line = begin();
    field(line, "healing-step", event.step().label());
    field(line, "why", event.why());
    field(line, "next", event.next());
    add(line);
  }

  private void write(Asked asked, @Nullable Encoded answer, @Nullable EtcdException refusal) {
    StringBuilder line = begin();
    Caller caller = asked.caller();
    field(line, "user", caller.login().user());
    OutsideIdentity outside = caller.login().outside();
    field(line, "identity", outside == null ? "" : outside.name());
    String certificate = caller.certificateName();
    field(line, "certificate", certificate == null ? "" : certificate);
    field(line, "remote", caller.remote().replaceFirst("^/", ""));
    field(line, "method", asked.method());
    RequestFields.of(asked.request()).forEach((name, value) -> field(line, name, value));
    if (refusal != null) {
      field(line, "code", refusal.code().label());
      field(line, "error", refusal.text());
    } else {
      field(line, "code", GrpcCode.OK.label());
      if (answer != null) {
        result(asked.request(), answer).forEach((name, value) -> field(line, name, value));
      }
    }
    add(line);
  }

  private static Map<String, Object> result(Object request, Encoded answer) {
    return switch (request) {
      case Request.Txn ignored -> Map.of("succeeded", EncodedFields.number(answer, Pb.TxnResponse.SUCCEEDED) != 0);
      case Request.DeleteRange ignored ->
          Map.of("deleted", EncodedFields.number(answer, Pb.DeleteRangeResponse.DELETED));
      case LeaseGrantRequest ignored ->
          Map.of("lease", Long.toHexString(EncodedFields.number(answer, Pb.LeaseGrantResponse.ID)));
      default -> Map.of();
    };
  }

  private StringBuilder begin() {
    StringBuilder line = new StringBuilder(256).append('{');
    JsonText.DENSE.field(line, "ts", TIME.format(clock.instant()));
    return line;
  }

  /// Empty texts are left out.
  private static void field(StringBuilder line, String name, Object value) {
    if (!value.equals("")) {
      JsonText.DENSE.field(line.append(','), name, value);
    }
  }

  private void add(StringBuilder line) {
    if (!writer.add(bytes(line))) {
      lost.increment();
    }
  }

  private byte[] lossLine(long lines) {
    StringBuilder line = begin();
    field(line, "lost", lines);
    return bytes(line);
  }

  private static byte[] bytes(StringBuilder line) {
    return line.append("}\n").toString().getBytes(StandardCharsets.UTF_8);
  }
}
