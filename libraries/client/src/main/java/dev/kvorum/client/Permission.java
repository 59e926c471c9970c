package dev.kvorum.client;

/// What a role may do with some keys.
public record Permission(Access access, KeyRange range) {
  /// The kind of access that a permission grants.
  public enum Access {
    READ,
    WRITE,
    READ_AND_WRITE
  }
}
