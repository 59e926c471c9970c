package dev.kvorum.state;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/// Requests as etcd's log lines show them: values by their size alone, users and passwords not at all.
///
/// Longer texts than 16 K end in `...`: a line must not take more memory than its request.
public final class RequestText {
  private static final int LENGTH_MAX = 16 * 1024;

  private final StringBuilder text = new StringBuilder();

  private RequestText() {}

  /// What a client asked.
  public static String of(Request request) {
    RequestText out = new RequestText();
    out.body(request);
    return out.finish();
  }

  /// What a log entry asks.
  public static String of(RequestHeader header, Request request) {
    RequestText out = new RequestText();
    String id = "ID:" + Long.toUnsignedString(header.id());
    if (request instanceof Request.Put
        || request instanceof Request.Txn
        || request instanceof Request.LeaseGrant
        || request instanceof Request.LeaseRevoke) {
      out.group("header:<" + id + "> " + nameOf(request) + ":<", () -> out.body(request), ">");
    } else {
      out.group("header:{" + id + "} " + nameOf(request) + ":{", () -> out.body(request), "}");
    }
    return out.finish();
  }

  private static String nameOf(Request request) {
    return switch (request) {
      case Request.Range ignored -> "range";
      case Request.Put ignored -> "put";
      case Request.DeleteRange ignored -> "delete_range";
      case Request.Txn ignored -> "txn";
      case Request.Compact ignored -> "compaction";
      case Request.LeaseGrant ignored -> "lease_grant";
      case Request.LeaseRevoke ignored -> "lease_revoke";
      case Request.LeaseCheckpoint ignored -> "lease_checkpoint";
      case Request.Alarm ignored -> "alarm";
      case Request.ClusterVersionSet ignored -> "cluster_version_set";
      case Request.MemberAttributesSet ignored -> "cluster_member_attr_set";
      case Request.DowngradeInfoSet ignored -> "downgrade_info_set";
      case Request.DowngradeVersionTest ignored -> "downgrade_version_test";
      case Request.LegacyV2 ignored -> "v2";
      case AuthRequest ignored -> "auth";
    };
  }

  private void body(Request request) {
    switch (request) {
      case Request.Range range -> body(range);
      case Request.Put put -> body(put);
      case Request.DeleteRange delete -> {
        bytes("key", delete.key());
        bytes("range_end", delete.rangeEnd());
        flag("prev_kv", delete.prevKv());
      }
      case Request.Txn txn -> body(txn);
      case Request.Compact compact -> {
        number("revision", compact.revision());
        flag("physical", compact.physical());
      }
      case Request.LeaseGrant grant ->
          field("ttl", grant.ttl() + "-second").field("id", Long.toHexString(grant.id()));
      case Request.LeaseRevoke revoke -> field("id", Long.toHexString(revoke.id()));
      case Request.LeaseCheckpoint checkpoint ->
          each(
              checkpoint.checkpoints(),
              one ->
                  group(
                      "checkpoints:{",
                      () -> {
                        number("ID", one.id());
                        number("remaining_TTL", one.remainingTtl());
                      },
                      "}"));
      case Request.Alarm alarm -> {
        field("action", alarm.action(), alarm.action().ordinal() != 0);
        field("memberID", Long.toUnsignedString(alarm.memberId()), alarm.memberId() != 0);
        field("alarm", alarm.type(), !alarm.type().equals(AlarmType.NONE));
      }
      case Request.ClusterVersionSet set -> string("ver", set.version());
      case Request.MemberAttributesSet set -> {
        field("member_ID", Long.toUnsignedString(set.memberId()));
        string("name", set.name());
        each(set.clientUrls(), url -> string("client_urls", url));
      }
      case Request.DowngradeInfoSet set -> {
        flag("enabled", set.enabled());
        string("ver", set.version());
      }
      case Request.DowngradeVersionTest test -> string("ver", test.version());
      case Request.LegacyV2 legacy -> {
        string("Method", legacy.method());
        string("Path", legacy.path());
      }
      case AuthRequest auth -> field("request", auth.getClass().getSimpleName());
    }
  }

  private void body(Request.Range range) {
    bytes("key", range.key());
    bytes("range_end", range.rangeEnd());
    number("limit", range.limit());
    number("revision", range.revision());
    field("sort_order", range.sortOrder(), range.sortOrder() != Request.SortOrder.NONE);
    field("sort_target", range.sortTarget(), range.sortTarget() != Request.SortTarget.KEY);
    flag("serializable", range.serializable());
    flag("keys_only", range.keysOnly());
    flag("count_only", range.countOnly());
    number("min_mod_revision", range.minModRevision());
    number("max_mod_revision", range.maxModRevision());
    number("min_create_revision", range.minCreateRevision());
    number("max_create_revision", range.maxCreateRevision());
  }

  private void body(Request.Put put) {
    bytes("key", put.key());
    number("value_size", put.value().size());
    number("lease", put.lease());
    flag("prev_kv", put.prevKv());
    flag("ignore_value", put.ignoreValue());
    flag("ignore_lease", put.ignoreLease());
  }

  private void body(Request.Txn txn) {
    group("compare:<", () -> each(txn.compares(), this::compare), ">");
    group("success:<", () -> each(txn.success(), this::op), ">");
    group("failure:<", () -> each(txn.failure(), this::op), ">");
  }

  private void compare(Compare compare) {
    field("result", compare.result(), compare.result() != Compare.Result.EQUAL);
    field("target", compare.target(), compare.target() != Compare.Target.VERSION);
    bytes("key", compare.key());
    bytes("range_end", compare.rangeEnd());
    switch (compare.target()) {
      case VERSION -> field("version", compare.number());
      case CREATE -> field("create_revision", compare.number());
      case MOD -> field("mod_revision", compare.number());
      case LEASE -> field("lease", compare.number());
      case VALUE -> field("value_size", compare.value().size());
      case UNKNOWN -> {}
    }
  }

  private void op(Request.Op op) {
    switch (op) {
      case Request.Put put -> group("request_put:<", () -> body(put), ">");
      case Request.Range range -> group("request_range:{", () -> body(range), "}");
      case Request.DeleteRange delete -> group("request_delete_range:{", () -> body((Request) delete), "}");
      case Request.Txn txn -> group("request_txn:<", () -> body(txn), ">");
      case Request.Unset ignored -> {}
    }
  }

  private boolean isFull() {
    return text.length() > LENGTH_MAX;
  }

  private String finish() {
    if (isFull()) {
      text.setLength(LENGTH_MAX);
      text.append("...");
    }
    return text.toString();
  }

  private <T> void each(List<T> items, Consumer<T> write) {
    for (T item : items) {
      if (isFull()) {
        return;
      }
      write.accept(item);
    }
  }

  private void space() {
    char last = text.isEmpty() ? '<' : text.charAt(text.length() - 1);
    if (last != '<' && last != '{') {
      text.append(' ');
    }
  }

  private void group(String begin, Runnable content, String end) {
    space();
    text.append(begin);
    content.run();
    text.append(end);
  }

  private RequestText field(String name, Object value) {
    space();
    text.append(name).append(':').append(value);
    return this;
  }

  private void field(String name, Object value, boolean set) {
    if (set) {
      field(name, value);
    }
  }

  private void number(String name, long value) {
    field(name, value, value != 0);
  }

  private void flag(String name, boolean value) {
    field(name, true, value);
  }

  private void string(String name, String value) {
    bytes(name, Bytes.utf8(value));
  }

  private void bytes(String name, Bytes value) {
    if (!value.isEmpty()) {
      space();
      text.append(name).append(":\"");
      quote(value.array());
      text.append('"');
    }
  }

  /// Text as it is, anything else byte by byte.
  private void quote(byte[] value) {
    int length = Math.min(value.length, LENGTH_MAX + 1);
    String readable;
    try {
      readable = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(value, 0, length)).toString();
    } catch (CharacterCodingException notText) {
      readable = new String(value, 0, length, StandardCharsets.ISO_8859_1);
      for (int i = 0; i < readable.length(); i++) {
        quote(readable.charAt(i), 0x7f);
      }
      return;
    }
    for (int i = 0; i < readable.length(); i++) {
      quote(readable.charAt(i), Character.MAX_VALUE);
    }
  }

  private void quote(char c, int plainMax) {
    switch (c) {
      case '"' -> text.append("\\\"");
      case '\\' -> text.append("\\\\");
      case '\n' -> text.append("\\n");
      case '\r' -> text.append("\\r");
      case '\t' -> text.append("\\t");
      default -> {
        if (c < ' ' || c == 0x7f || c > plainMax) {
          text.append("\\x").append(Character.forDigit(c >> 4, 16)).append(Character.forDigit(c & 15, 16));
        } else {
          text.append(c);
        }
      }
    }
  }
}
