package dev.kvorum.server.tracing;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.request.Request;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.Tracer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// What a trace says of a request, under etcd's names. Only what is named here gets in: no value and no password does.
final class RequestSpans {
  /// Thousands of spans may wait for the collector, and a key may have a megabyte.
  private static final int KEY_BYTES_MAX = 1024;

  private RequestSpans() {}

  /// @return null where the method says it all
  static @Nullable SpanBuilder of(Object request, Tracer tracer) {
    return switch (request) {
      case Request.Range range ->
          tracer.spanBuilder("range")
              .setAttribute("range_begin", text(range.key()))
              .setAttribute("range_end", text(range.rangeEnd()))
              .setAttribute("rev", range.revision())
              .setAttribute("limit", range.limit())
              .setAttribute("count_only", range.countOnly())
              .setAttribute("keys_only", range.keysOnly());
      case Request.Put put -> tracer.spanBuilder("put").setAttribute("key", text(put.key()));
      case Request.DeleteRange delete ->
          tracer.spanBuilder("delete_range")
              .setAttribute("range_begin", text(delete.key()))
              .setAttribute("range_end", text(delete.rangeEnd()));
      case Request.Txn txn -> describe(txn, tracer.spanBuilder("txn"));
      case CompactionRequest compact ->
          tracer.spanBuilder("compact")
              .setAttribute("is_physical", compact.getPhysical())
              .setAttribute("rev", compact.getRevision());
      case LeaseGrantRequest grant ->
          tracer.spanBuilder("lease_grant").setAttribute("id", grant.getID()).setAttribute("ttl", grant.getTTL());
      case LeaseRevokeRequest revoke -> tracer.spanBuilder("lease_revoke").setAttribute("id", revoke.getID());
      case WatchCreateRequest watch ->
          tracer.spanBuilder("watch")
              .setAttribute("key", text(watch.getKey()))
              .setAttribute("range_end", text(watch.getRangeEnd()))
              .setAttribute("start_rev", watch.getStartRevision())
              .setAttribute("progress_notify", watch.getProgressNotify())
              .setAttribute("prev_kv", watch.getPrevKv())
              .setAttribute("fragment", watch.getFragment());
      default -> null;
    };
  }

  private static SpanBuilder describe(Request.Txn txn, SpanBuilder span) {
    record First(String type, Bytes key, long lease) {}

    First first =
        switch (txn.success().isEmpty() ? txn : txn.success().getFirst()) {
          case Request.Put put -> new First("put", put.key(), put.lease());
          case Request.Range range -> new First("range", range.key(), -1);
          case Request.DeleteRange delete -> new First("delete_range", delete.key(), -1);
          default -> new First("", Bytes.EMPTY, -1);
        };
    return span.setAttribute("compare_first_key", txn.compares().isEmpty() ? "" : text(txn.compares().getFirst().key()))
        .setAttribute("success_first_key", text(first.key()))
        .setAttribute("success_first_type", first.type())
        .setAttribute("success_first_lease", first.lease())
        .setAttribute("compare_len", txn.compares().size())
        .setAttribute("success_len", txn.success().size())
        .setAttribute("failure_len", txn.failure().size())
        .setAttribute("read_only", txn.readOnly());
  }

  private static String text(ByteString key) {
    return text(Bytes.wrap(key.toByteArray()));
  }

  private static String text(Bytes key) {
    return new String(key.array(), 0, Math.min(key.size(), KEY_BYTES_MAX), StandardCharsets.UTF_8);
  }
}
