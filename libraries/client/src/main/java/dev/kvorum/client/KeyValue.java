package dev.kvorum.client;

/// A key with its value, as it was at some revision.
///
/// @param createRevision at which the key was created; 0 in the event of its deletion
/// @param modRevision at which it got this value
/// @param version how many values it had since then, this one included; 0 when deleted
/// @param lease to which it is attached; 0 for none
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
  /// The value as text.
  public String text() {
    return value.text();
  }
}
