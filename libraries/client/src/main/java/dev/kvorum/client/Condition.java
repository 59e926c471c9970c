package dev.kvorum.client;

/// A comparison that a [Txn] makes on a key, or on each key in a range. The version, revisions and lease of a key that
/// does not exist are 0.
///
/// @param operand what `subject` is compared with: a [Bytes] for the value, else a [Long]
public record Condition(KeyRange range, Subject subject, Relation relation, Object operand) {
  /// The field of a key that is compared.
  public enum Subject {
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE,
    LEASE
  }

  /// The required relation to the operand.
  public enum Relation {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL
  }

  public Condition {
    if (subject == Subject.VALUE ? !(operand instanceof Bytes) : !(operand instanceof Long)) {
      throw new IllegalArgumentException(subject + " cannot be compared with " + operand);
    }
  }

  public static Condition absent(String key) {
    return absent(Bytes.of(key));
  }

  public static Condition absent(Bytes key) {
    return createdAt(key, 0);
  }

  public static Condition exists(String key) {
    return new Condition(KeyRange.of(key), Subject.CREATE_REVISION, Relation.GREATER, 0L);
  }

  /// True if the key is still the one that was created at `createRevision`.
  public static Condition createdAt(Bytes key, long createRevision) {
    return new Condition(KeyRange.of(key), Subject.CREATE_REVISION, Relation.EQUAL, createRevision);
  }

  /// True if the key has not been modified since it was read.
  public static Condition unchanged(KeyValue seen) {
    return new Condition(KeyRange.of(seen.key()), Subject.MOD_REVISION, Relation.EQUAL, seen.modRevision());
  }

  public static Condition value(String key, Relation relation, String value) {
    return new Condition(KeyRange.of(key), Subject.VALUE, relation, Bytes.of(value));
  }

  public static Condition version(String key, Relation relation, long version) {
    return new Condition(KeyRange.of(key), Subject.VERSION, relation, version);
  }

  public static Condition modRevision(String key, Relation relation, long revision) {
    return new Condition(KeyRange.of(key), Subject.MOD_REVISION, relation, revision);
  }
}
