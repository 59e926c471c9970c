package dev.kvorum.node.audit;

import com.google.protobuf.ByteString;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.CommandRequest;
import dev.kvorum.api.etcdserverpb.AlarmRequest;
import dev.kvorum.api.etcdserverpb.AlarmRequest.AlarmAction;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.DowngradeRequest;
import dev.kvorum.api.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.kvorum.api.etcdserverpb.HashKVRequest;
import dev.kvorum.api.etcdserverpb.HashRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseLeasesRequest;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.MemberPromoteRequest;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.api.etcdserverpb.MemberUpdateRequest;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.inspectpb.ChangesRequest;
import dev.kvorum.api.inspectpb.DifferencesRequest;
import dev.kvorum.api.inspectpb.SearchRequest;
import dev.kvorum.api.inspectpb.UsageRequest;
import dev.kvorum.api.inspectpb.VersionsRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// What a request is about, as fields of a line: keys, users, roles, members. Only what is named here gets in, so no
/// value and no password does.
///
/// A line has room for [#KEYS_BYTES_MAX] of keys: of longer ones it has the beginning and the size, and of a
/// transaction with more operations their number.
final class RequestFields {
  private static final int KEY_BYTES_MAX = 1024;
  private static final int KEYS_BYTES_MAX = 16 * 1024;

  /// What an operation takes at least.
  private static final int OP_BYTES = 64;

  private int room = KEYS_BYTES_MAX;

  private RequestFields() {}

  /// Whether a successful `request` is logged: a change, a login, a search of values or a snapshot download. An
  /// unlisted request is logged, unless it belongs to `inspectpb`.
  static boolean isDeed(Object request) {
    return switch (request) {
      case Request.Range ignored -> false;
      case AuthRequest.Question ignored -> false;
      case Request.Txn txn -> !txn.readOnly();
      case AlarmRequest alarm -> alarm.getAction() != AlarmAction.GET;
      case DowngradeRequest downgrade -> downgrade.getAction() != DowngradeAction.VALIDATE;
      case LeaseKeepAliveRequest ignored -> false;
      case LeaseTimeToLiveRequest ignored -> false;
      case LeaseLeasesRequest ignored -> false;
      case MemberListRequest ignored -> false;
      case StatusRequest ignored -> false;
      case HashRequest ignored -> false;
      case HashKVRequest ignored -> false;
      case WatchCreateRequest ignored -> false;
      case SearchRequest search -> search.getInValues();
      default -> !request.getClass().getPackageName().equals(SearchRequest.class.getPackageName());
    };
  }

  static Map<String, Object> of(Object request) {
    Map<String, Object> fields = new LinkedHashMap<>();
    new RequestFields().describe(fields, request);
    return fields;
  }

  private void describe(Map<String, Object> to, Object request) {
    switch (request) {
      case Request.Op op -> describe(to, op);
      case CompactionRequest compact -> to.put("compact_revision", compact.getRevision());
      case AuthRequest auth -> describe(to, auth);
      case AuthenticateRequest login -> to.put("name", login.getName());
      case WatchCreateRequest watch -> range(to, bytes(watch.getKey()), bytes(watch.getRangeEnd()));
      case LeaseGrantRequest grant -> {
        id(to, "lease", grant.getID());
        to.put("ttl", grant.getTTL());
      }
      case LeaseRevokeRequest revoke -> id(to, "lease", revoke.getID());
      case LeaseKeepAliveRequest renewal -> id(to, "lease", renewal.getID());
      case LeaseTimeToLiveRequest asked -> id(to, "lease", asked.getID());
      case MemberAddRequest add -> {
        to.put("peer_urls", List.copyOf(add.getPeerURLsList()));
        to.put("learner", add.getIsLearner());
      }
      case MemberRemoveRequest remove -> id(to, "member", remove.getID());
      case MemberUpdateRequest update -> {
        id(to, "member", update.getID());
        to.put("peer_urls", List.copyOf(update.getPeerURLsList()));
      }
      case MemberPromoteRequest promote -> id(to, "member", promote.getID());
      case MoveLeaderRequest move -> id(to, "member", move.getTargetID());
      case AlarmRequest alarm -> {
        to.put("action", lower(alarm.getAction()));
        to.put("alarm", lower(alarm.getAlarm()));
        id(to, "member", alarm.getMemberID());
      }
      case DowngradeRequest downgrade -> {
        to.put("action", lower(downgrade.getAction()));
        to.put("version", downgrade.getVersion());
      }
      case CommandRequest run -> describe(to, run.getCommand());
      case UsageRequest usage -> key(to, "prefix", bytes(usage.getPrefix()));
      case SearchRequest search -> key(to, "prefix", bytes(search.getPrefix())); // the pattern can be part of a value
      case VersionsRequest versions -> key(to, "key", bytes(versions.getKey()));
      case ChangesRequest changes -> key(to, "prefix", bytes(changes.getPrefix()));
      case DifferencesRequest differences -> key(to, "prefix", bytes(differences.getPrefix()));
      default -> {} // the method says it all
    }
  }

  private void describe(Map<String, Object> to, ClusterCommand command) {
    to.put("action", lower(command.getKind()));
    key(to, "voters", Bytes.utf8(String.join(",", command.getVotersList())));
    key(to, "history", Bytes.utf8(command.getHistory()));
    to.put("revision", command.getRevision() == 0 ? "" : command.getRevision());
    to.put("time", command.getTimeMillis() == 0 ? "" : Instant.ofEpochMilli(command.getTimeMillis()).toString());
    key(to, "snapshot_sha256", Bytes.utf8(HexFormat.of().formatHex(command.getSnapshotSha256().toByteArray())));
    to.put("bump_revision", command.getBumpRevision() == 0 ? "" : command.getBumpRevision());
    to.put("revoke_leases", command.getRevokesLeases() ? true : "");
    to.put("accept_auth_change", command.getAcceptsAuthChange() ? true : "");
    key(to, "ignored_timelines", Bytes.utf8(String.join(",", command.getIgnoredTimelinesList())));
  }

  private static String lower(Enum<?> word) {
    return word.name().toLowerCase(Locale.ROOT);
  }

  /// As etcdctl prints it. Zero is none.
  private static void id(Map<String, Object> to, String field, long id) {
    if (id != 0) {
      to.put(field, Long.toHexString(id));
    }
  }

  // ---- Keys ----

  private void describe(Map<String, Object> to, Request.Op op) {
    switch (op) {
      case Request.Range range -> range(to, range.key(), range.rangeEnd());
      case Request.DeleteRange delete -> range(to, delete.key(), delete.rangeEnd());
      case Request.Put put -> {
        key(to, "key", put.key());
        id(to, "lease", put.lease());
      }
      case Request.Txn txn -> {
        to.put("compare", compares(txn.compares()));
        to.put("success", ops(txn.success()));
        to.put("failure", ops(txn.failure()));
      }
      case Request.Unset ignored -> {}
    }
  }

  private List<Object> compares(List<Compare> compares) {
    List<Object> all = new ArrayList<>();
    for (Compare compare : compares) {
      if (isFull(all, compares.size())) {
        break;
      }
      Map<String, Object> one = new LinkedHashMap<>();
      range(one, compare.key(), compare.rangeEnd());
      all.add(one);
    }
    return all;
  }

  private List<Object> ops(List<Request.Op> ops) {
    List<Object> all = new ArrayList<>();
    for (Request.Op op : ops) {
      if (isFull(all, ops.size())) {
        break;
      }
      Map<String, Object> one = new LinkedHashMap<>();
      one.put("op", nameOf(op));
      describe(one, op);
      all.add(one);
    }
    return all;
  }

  /// Whether no more get in; then the list ends with how many those are.
  private boolean isFull(List<Object> told, int count) {
    room -= OP_BYTES;
    if (room > 0) {
      return false;
    }
    told.add(Map.of("more", count - told.size()));
    return true;
  }

  private static String nameOf(Request.Op op) {
    return switch (op) {
      case Request.Range ignored -> "range";
      case Request.Put ignored -> "put";
      case Request.DeleteRange ignored -> "delete_range";
      case Request.Txn ignored -> "txn";
      case Request.Unset ignored -> "none";
    };
  }

  private static Bytes bytes(ByteString field) {
    return Bytes.wrap(field.toByteArray());
  }

  private void range(Map<String, Object> to, Bytes key, Bytes end) {
    key(to, "key", key);
    if (!end.isEmpty()) {
      key(to, "range_end", end);
    }
  }

  /// A key that is text as such; any other as `key_base64`. One that is cut has its whole size beside it.
  private void key(Map<String, Object> to, String field, Bytes key) {
    int shown = Math.clamp(room, 0, Math.min(key.size(), KEY_BYTES_MAX));
    room -= shown;
    CharBuffer text = CharBuffer.allocate(shown);
    // the last character may be cut in two
    CoderResult read =
        StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(key.array(), 0, shown), text, shown == key.size());
    if (read.isError()) {
      to.put(field + "_base64", Base64.getEncoder().encodeToString(Arrays.copyOf(key.array(), shown)));
    } else {
      to.put(field, text.flip().toString());
    }
    if (shown < key.size()) {
      to.put(field + "_size", key.size());
    }
  }

  // ---- Users and roles ----

  private void describe(Map<String, Object> to, AuthRequest request) {
    switch (request) {
      case AuthRequest.Authenticate login -> to.put("name", login.name());
      case AuthRequest.UserAdd add -> to.put("name", add.name());
      case AuthRequest.UserDelete delete -> to.put("name", delete.name());
      case AuthRequest.UserGet get -> to.put("name", get.name());
      case AuthRequest.UserChangePassword change -> to.put("name", change.name());
      case AuthRequest.UserGrantRole grant -> {
        to.put("name", grant.user());
        to.put("role", grant.role());
      }
      case AuthRequest.UserRevokeRole revoke -> {
        to.put("name", revoke.name());
        to.put("role", revoke.role());
      }
      case AuthRequest.RoleAdd add -> to.put("role", add.name());
      case AuthRequest.RoleDelete delete -> to.put("role", delete.role());
      case AuthRequest.RoleGet get -> to.put("role", get.role());
      case AuthRequest.RoleGrantPermission grant -> {
        to.put("role", grant.name());
        AuthRequest.Permission permission = grant.permission();
        if (permission != null) {
          to.put("permission", nameOf(permission));
          range(to, permission.key(), permission.rangeEnd());
        }
      }
      case AuthRequest.RoleRevokePermission revoke -> {
        to.put("role", revoke.role());
        range(to, revoke.key(), revoke.rangeEnd());
      }
      case AuthRequest.Enable ignored -> {}
      case AuthRequest.Disable ignored -> {}
      case AuthRequest.Status ignored -> {}
      case AuthRequest.UserList ignored -> {}
      case AuthRequest.RoleList ignored -> {}
    }
  }

  private static String nameOf(AuthRequest.Permission permission) {
    return switch (permission.type()) {
      case AuthRequest.Permission.READ -> "read";
      case AuthRequest.Permission.WRITE -> "write";
      case AuthRequest.Permission.READ_WRITE -> "readwrite";
      default -> Integer.toString(permission.type());
    };
  }
}
