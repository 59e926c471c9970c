package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import java.util.List;

/// The fields of one kind of message, under the names that `-w json` gives them: one table for all answers of etcd.
///
/// Only [Json] loads it. The order is that of the fields' numbers, in which Go prints them.
///
/// @param wrapper the name under which Go puts the whole message once more; empty for none
record Shape(String wrapper, List<Field> fields) {
  /// How a field is written.
  enum Kind {
    SIGNED,
    UNSIGNED,
    TRUTH,
    TEXT,
    /// In base 64.
    BYTES,
    MESSAGE
  }

  /// @param shape of a message; [#NOTHING] of all else
  /// @param isRepeated whether it becomes a list
  record Field(int number, String name, Kind kind, Shape shape, boolean isRepeated) {}

  static final Shape NOTHING = of();

  static final Shape HEADER = of(
      unsigned(Pb.ResponseHeader.CLUSTER_ID, "cluster_id"), unsigned(Pb.ResponseHeader.MEMBER_ID, "member_id"),
      signed(Pb.ResponseHeader.REVISION, "revision"), unsigned(Pb.ResponseHeader.RAFT_TERM, "raft_term"));

  private static final Field HEADER_FIELD = one(Pb.RangeResponse.HEADER, "header", HEADER);

  /// An answer that has a header and nothing else.
  static final Shape BARE = of(HEADER_FIELD);

  static final Shape KEY_VALUE = of(
      bytes(Pb.KeyValue.KEY, "key"), signed(Pb.KeyValue.CREATE_REVISION, "create_revision"),
      signed(Pb.KeyValue.MOD_REVISION, "mod_revision"), signed(Pb.KeyValue.VERSION, "version"),
      bytes(Pb.KeyValue.VALUE, "value"), signed(Pb.KeyValue.LEASE, "lease"));

  static final Shape EVENT = of(
      signed(Pb.Event.TYPE, "type"), one(Pb.Event.KV, "kv", KEY_VALUE), one(Pb.Event.PREV_KV, "prev_kv", KEY_VALUE));

  static final Shape RANGE = of(
      HEADER_FIELD, many(Pb.RangeResponse.KVS, "kvs", KEY_VALUE), truth(Pb.RangeResponse.MORE, "more"),
      signed(Pb.RangeResponse.COUNT, "count"));

  static final Shape PUT = of(HEADER_FIELD, one(Pb.PutResponse.PREV_KV, "prev_kv", KEY_VALUE));

  static final Shape DELETE = of(
      HEADER_FIELD, signed(Pb.DeleteRangeResponse.DELETED, "deleted"),
      many(Pb.DeleteRangeResponse.PREV_KVS, "prev_kvs", KEY_VALUE));

  private static final Shape OPERATION = new Shape("Response", List.of(
      one(Pb.ResponseOp.RESPONSE_RANGE, "response_range", RANGE), one(Pb.ResponseOp.RESPONSE_PUT, "response_put", PUT),
      one(Pb.ResponseOp.RESPONSE_DELETE_RANGE, "response_delete_range", DELETE)));

  /// Of the transactions that this tool sends: these hold no others.
  static final Shape TXN = of(
      HEADER_FIELD, truth(Pb.TxnResponse.SUCCEEDED, "succeeded"),
      many(Pb.TxnResponse.RESPONSES, "responses", OPERATION));

  static final Shape MEMBER = of(
      unsigned(Pb.Member.ID, "ID"), text(Pb.Member.NAME, "name"), texts(Pb.Member.PEER_URLS, "peerURLs"),
      texts(Pb.Member.CLIENT_URLS, "clientURLs"), truth(Pb.Member.IS_LEARNER, "isLearner"));

  /// What follows an id that is written in another way.
  static final Shape MEMBER_WITHOUT_ID = new Shape("", MEMBER.fields().subList(1, MEMBER.fields().size()));

  static final Shape MEMBER_ADD = of(
      HEADER_FIELD, one(Pb.MemberAddResponse.MEMBER, "member", MEMBER),
      many(Pb.MemberAddResponse.MEMBERS, "members", MEMBER));

  /// Of a removal, an update, a promotion, and of the list.
  static final Shape MEMBERS = of(HEADER_FIELD, many(Pb.MemberListResponse.MEMBERS, "members", MEMBER));

  static final Shape ALARMS = of(
      HEADER_FIELD, many(Pb.AlarmResponse.ALARMS, "alarms",
          of(unsigned(Pb.AlarmMember.MEMBER_ID, "memberID"), signed(Pb.AlarmMember.ALARM, "alarm"))));

  static final Shape STATUS = of(
      HEADER_FIELD, text(Pb.StatusResponse.VERSION, "version"), signed(Pb.StatusResponse.DB_SIZE, "dbSize"),
      unsigned(Pb.StatusResponse.LEADER, "leader"), unsigned(Pb.StatusResponse.RAFT_INDEX, "raftIndex"),
      unsigned(Pb.StatusResponse.RAFT_TERM, "raftTerm"),
      unsigned(Pb.StatusResponse.RAFT_APPLIED_INDEX, "raftAppliedIndex"), texts(Pb.StatusResponse.ERRORS, "errors"),
      signed(Pb.StatusResponse.DB_SIZE_IN_USE, "dbSizeInUse"), truth(Pb.StatusResponse.IS_LEARNER, "isLearner"),
      text(Pb.StatusResponse.STORAGE_VERSION, "storageVersion"), signed(Pb.StatusResponse.DB_SIZE_QUOTA, "dbSizeQuota"),
      one(Pb.StatusResponse.DOWNGRADE_INFO, "downgradeInfo",
          of(truth(Pb.DowngradeInfo.ENABLED, "enabled"), text(Pb.DowngradeInfo.TARGET_VERSION, "targetVersion"))));

  static final Shape HASH_KV = of(
      HEADER_FIELD, unsigned(Pb.HashKVResponse.HASH, "hash"),
      signed(Pb.HashKVResponse.COMPACT_REVISION, "compact_revision"),
      signed(Pb.HashKVResponse.HASH_REVISION, "hash_revision"));

  static final Shape DOWNGRADE = of(HEADER_FIELD, text(Pb.DowngradeResponse.VERSION, "version"));

  static final Shape AUTH_STATUS = of(
      HEADER_FIELD, truth(Pb.AuthStatusResponse.ENABLED, "enabled"),
      unsigned(Pb.AuthStatusResponse.AUTH_REVISION, "authRevision"));

  /// Of a user, and of the list of roles.
  static final Shape ROLES = of(HEADER_FIELD, texts(Pb.AuthRoleListResponse.ROLES, "roles"));

  static final Shape USERS = of(HEADER_FIELD, texts(Pb.AuthUserListResponse.USERS, "users"));

  static final Shape ROLE = of(
      HEADER_FIELD, many(Pb.AuthRoleGetResponse.PERM, "perm", of(signed(Pb.Permission.PERM_TYPE, "permType"),
          bytes(Pb.Permission.KEY, "key"), bytes(Pb.Permission.RANGE_END, "range_end"))));

  private static final Shape TRAFFIC = of(
      bytes(Pb.Traffic.NAME, "name"), text(Pb.Traffic.USER, "user"), signed(Pb.Traffic.READS, "reads"),
      signed(Pb.Traffic.WRITES, "writes"), signed(Pb.Traffic.ERRORS, "errors"),
      signed(Pb.Traffic.RECEIVED_BYTES, "received_bytes"), signed(Pb.Traffic.SENT_BYTES, "sent_bytes"),
      signed(Pb.Traffic.NANOS, "nanos"));
  /// Of a client or a method, whose name is text.
  private static final Shape NAMED_TRAFFIC = of(
      text(Pb.Traffic.NAME, "name"), text(Pb.Traffic.USER, "user"), signed(Pb.Traffic.READS, "reads"),
      signed(Pb.Traffic.WRITES, "writes"), signed(Pb.Traffic.ERRORS, "errors"),
      signed(Pb.Traffic.RECEIVED_BYTES, "received_bytes"), signed(Pb.Traffic.SENT_BYTES, "sent_bytes"),
      signed(Pb.Traffic.NANOS, "nanos"));
  private static final Shape SLOW_REQUEST = of(
      unsigned(Pb.SlowRequest.MEMBER_ID, "member_id"), signed(Pb.SlowRequest.START_MILLIS, "start_millis"),
      text(Pb.SlowRequest.METHOD, "method"), bytes(Pb.SlowRequest.KEY, "key"), text(Pb.SlowRequest.CLIENT, "client"),
      text(Pb.SlowRequest.USER, "user"), text(Pb.SlowRequest.ERROR, "error"),
      signed(Pb.SlowRequest.SENT_BYTES, "sent_bytes"), signed(Pb.SlowRequest.NANOS, "nanos"),
      signed(Pb.SlowRequest.QUEUE_NANOS, "queue_nanos"), signed(Pb.SlowRequest.LOG_NANOS, "log_nanos"),
      signed(Pb.SlowRequest.REPLICATION_NANOS, "replication_nanos"), signed(Pb.SlowRequest.APPLY_NANOS, "apply_nanos"),
      signed(Pb.SlowRequest.DELAY_NANOS, "delay_nanos"), text(Pb.SlowRequest.RESOURCE, "resource"));
  private static final Shape DELAY_COUNTS = of(
      signed(Pb.DelayCounts.DELAYED, "delayed"), signed(Pb.DelayCounts.REFUSED, "refused"),
      signed(Pb.DelayCounts.NANOS, "nanos"));
  private static final Shape CLIENT_DELAY = of(
      text(Pb.ClientDelay.CLIENT, "client"), text(Pb.ClientDelay.RESOURCE, "resource"),
      one(Pb.ClientDelay.TOTAL, "total", DELAY_COUNTS), text(Pb.ClientDelay.CONNECTION, "connection"),
      one(Pb.ClientDelay.OF_CONNECTION, "of_connection", DELAY_COUNTS));
  private static final Shape PROTECTION_ACTIONS = of(
      text(Pb.ProtectionActions.PROTECTION, "protection"), signed(Pb.ProtectionActions.COUNT, "count"));
  /// Without `missing_member_ids`, which is a packed list.
  static final Shape TOP = of(
      HEADER_FIELD, signed(Pb.TopResponse.WINDOW_MILLIS, "window_millis"), one(Pb.TopResponse.TOTAL, "total", TRAFFIC),
      many(Pb.TopResponse.PREFIXES, "prefixes", TRAFFIC), many(Pb.TopResponse.CLIENTS, "clients", NAMED_TRAFFIC),
      many(Pb.TopResponse.METHODS, "methods", NAMED_TRAFFIC), many(Pb.TopResponse.SLOWEST, "slowest", SLOW_REQUEST),
      many(Pb.TopResponse.DELAYS, "delays", CLIENT_DELAY),
      many(Pb.TopResponse.PROTECTIONS, "protections", PROTECTION_ACTIONS));

  private static Shape of(Field... fields) {
    return new Shape("", List.of(fields));
  }

  private static Field signed(int number, String name) {
    return new Field(number, name, Kind.SIGNED, NOTHING, false);
  }

  private static Field unsigned(int number, String name) {
    return new Field(number, name, Kind.UNSIGNED, NOTHING, false);
  }

  private static Field truth(int number, String name) {
    return new Field(number, name, Kind.TRUTH, NOTHING, false);
  }

  private static Field text(int number, String name) {
    return new Field(number, name, Kind.TEXT, NOTHING, false);
  }

  private static Field texts(int number, String name) {
    return new Field(number, name, Kind.TEXT, NOTHING, true);
  }

  private static Field bytes(int number, String name) {
    return new Field(number, name, Kind.BYTES, NOTHING, false);
  }

  private static Field one(int number, String name, Shape shape) {
    return new Field(number, name, Kind.MESSAGE, shape, false);
  }

  private static Field many(int number, String name, Shape shape) {
    return new Field(number, name, Kind.MESSAGE, shape, true);
  }
}
