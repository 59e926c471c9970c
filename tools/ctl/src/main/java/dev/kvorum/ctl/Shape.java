package dev.kvorum.ctl;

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

  /// `ResponseHeader`.
  static final Shape HEADER =
      of(unsigned(1, "cluster_id"), unsigned(2, "member_id"), signed(3, "revision"), unsigned(4, "raft_term"));

  /// An answer that has a header and nothing else.
  static final Shape BARE = of(one(1, "header", HEADER));

  static final Shape KEY_VALUE =
      of(
          bytes(1, "key"), signed(2, "create_revision"), signed(3, "mod_revision"), signed(4, "version"),
          bytes(5, "value"), signed(6, "lease"));

  static final Shape EVENT = of(signed(1, "type"), one(2, "kv", KEY_VALUE), one(3, "prev_kv", KEY_VALUE));

  static final Shape RANGE =
      of(one(1, "header", HEADER), many(2, "kvs", KEY_VALUE), truth(3, "more"), signed(4, "count"));

  static final Shape PUT = of(one(1, "header", HEADER), one(2, "prev_kv", KEY_VALUE));

  static final Shape DELETE = of(one(1, "header", HEADER), signed(2, "deleted"), many(3, "prev_kvs", KEY_VALUE));

  private static final Shape OPERATION =
      new Shape(
          "Response",
          List.of(
              one(1, "response_range", RANGE), one(2, "response_put", PUT), one(3, "response_delete_range", DELETE)));

  /// Of the transactions that this tool sends: these hold no others.
  static final Shape TXN = of(one(1, "header", HEADER), truth(2, "succeeded"), many(3, "responses", OPERATION));

  static final Shape MEMBER =
      of(unsigned(1, "ID"), text(2, "name"), texts(3, "peerURLs"), texts(4, "clientURLs"), truth(5, "isLearner"));

  /// What follows an id that is written in another way.
  static final Shape MEMBER_WITHOUT_ID = new Shape("", MEMBER.fields().subList(1, MEMBER.fields().size()));

  static final Shape MEMBER_ADD = of(one(1, "header", HEADER), one(2, "member", MEMBER), many(3, "members", MEMBER));

  /// Of a removal, an update, a promotion, and of the list.
  static final Shape MEMBERS = of(one(1, "header", HEADER), many(2, "members", MEMBER));

  static final Shape ALARMS =
      of(one(1, "header", HEADER), many(2, "alarms", of(unsigned(1, "memberID"), signed(2, "alarm"))));

  static final Shape STATUS =
      of(
          one(1, "header", HEADER), text(2, "version"), signed(3, "dbSize"), unsigned(4, "leader"),
          unsigned(5, "raftIndex"), unsigned(6, "raftTerm"), unsigned(7, "raftAppliedIndex"), texts(8, "errors"),
          signed(9, "dbSizeInUse"), truth(10, "isLearner"), text(11, "storageVersion"), signed(12, "dbSizeQuota"),
          one(13, "downgradeInfo", of(truth(1, "enabled"), text(2, "targetVersion"))));

  static final Shape HASH_KV =
      of(
          one(1, "header", HEADER), unsigned(2, "hash"), signed(3, "compact_revision"), signed(4, "hash_revision"));

  static final Shape DOWNGRADE = of(one(1, "header", HEADER), text(2, "version"));

  static final Shape AUTH_STATUS = of(one(1, "header", HEADER), truth(2, "enabled"), unsigned(3, "authRevision"));

  /// Of a user, and of the list of roles.
  static final Shape ROLES = of(one(1, "header", HEADER), texts(2, "roles"));

  static final Shape USERS = of(one(1, "header", HEADER), texts(2, "users"));

  static final Shape ROLE =
      of(
          one(1, "header", HEADER),
          many(2, "perm", of(signed(1, "permType"), bytes(2, "key"), bytes(3, "range_end"))));

  private static final Shape TRAFFIC =
      of(
          bytes(1, "name"), text(2, "user"), signed(3, "reads"), signed(4, "writes"), signed(5, "errors"),
          signed(6, "received_bytes"), signed(7, "sent_bytes"), signed(8, "nanos"));
  /// Of a client or a method, whose name is text.
  private static final Shape NAMED_TRAFFIC =
      of(
          text(1, "name"), text(2, "user"), signed(3, "reads"), signed(4, "writes"), signed(5, "errors"),
          signed(6, "received_bytes"), signed(7, "sent_bytes"), signed(8, "nanos"));
  private static final Shape SLOW_REQUEST =
      of(
          unsigned(1, "member_id"), signed(2, "start_millis"), text(3, "method"), bytes(4, "key"), text(5, "client"),
          text(6, "user"), text(7, "error"), signed(8, "sent_bytes"), signed(9, "nanos"), signed(10, "queue_nanos"),
          signed(11, "log_nanos"), signed(12, "replication_nanos"), signed(13, "apply_nanos"));
  /// Without `missing_member_ids`, which is a packed list.
  static final Shape TOP =
      of(
          one(1, "header", HEADER), signed(2, "window_millis"), one(3, "total", TRAFFIC), many(4, "prefixes", TRAFFIC),
          many(5, "clients", NAMED_TRAFFIC), many(6, "methods", NAMED_TRAFFIC), many(7, "slowest", SLOW_REQUEST));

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
