package dev.kvorum.client;

/// A key with its value, as it was at some revision.
///
/// @param createRevision the revision at which the key was created; 0 in a delete event
/// @param modRevision the revision at which the key was last modified
/// @param version 1 when the key is created, and one more with each later write; 0 in a delete event
/// @param lease the ID of the lease to which the key is attached; 0 for none
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
  /// The value as text.
  public String text() {
    return value.text();
  }
}
