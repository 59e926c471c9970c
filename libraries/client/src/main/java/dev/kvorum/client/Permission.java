package dev.kvorum.client;

/// What a role may do with some keys.
public record Permission(Access access, KeyRange range) {
  /// How it may use them.
  public enum Access {
    READ,
    WRITE,
    READ_AND_WRITE
  }
}
