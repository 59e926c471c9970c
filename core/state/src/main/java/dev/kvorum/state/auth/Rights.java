package dev.kvorum.state.auth;

import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KeySpans;
import dev.kvorum.state.request.AuthRequest.Permission;

/// The combined permissions of one user's roles. Adjacent ranges are merged.
final class Rights {
  private final boolean root;
  private final KeySpans readable = new KeySpans();
  private final KeySpans writable = new KeySpans();

  Rights(boolean root) {
    this.root = root;
  }

  /// Adds a permission. An unknown type allows nothing.
  void add(Permission permission) {
    if (permission.type() == Permission.READ || permission.type() == Permission.READ_WRITE) {
      readable.add(permission.keys());
    }
    if (permission.type() == Permission.WRITE || permission.type() == Permission.READ_WRITE) {
      writable.add(permission.keys());
    }
  }

  /// Does not apply to root, which needs no permissions.
  KeySpans readable() {
    return readable;
  }

  /// As [#readable].
  KeySpans writable() {
    return writable;
  }

  boolean isRoot() {
    return root;
  }

  boolean mayRead(KeyRange keys) {
    return root || readable.containsAll(keys);
  }

  boolean mayWrite(KeyRange keys) {
    return root || writable.containsAll(keys);
  }
}
