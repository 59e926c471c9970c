package dev.kvorum.state.keys;

/// The numbers of a key that the index knows.
public enum KeyNumber {
  VERSION,
  CREATE_REVISION,
  MOD_REVISION;

  /// Of the key at the current position of `walk`.
  long of(IndexView.Walk walk) {
    return switch (this) {
      case VERSION -> walk.foundVersion();
      case CREATE_REVISION -> walk.foundCreated();
      case MOD_REVISION -> walk.foundMain();
    };
  }
}
