package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;

/// A lock or an election is blocked by an ordinary key under its prefix. Every key that begins with the name and a
/// slash counts as an entry of the queue, for etcd's Go client too. Delete or rename the key, or choose another name.
public final class ForeignKeyException extends NotDoneException {
  private static final long serialVersionUID = 1L;

  private final byte[] key;

  ForeignKeyException(String name, Bytes key) {
    super(
        GrpcCode.FAILED_PRECONDITION,
        "the key \"" + key.text() + "\" blocks the lock or election \"" + name + "\": it is under the prefix \"" + name
            + "/\", but belongs to no holder or waiter; delete the key or use another name");
    this.key = key.toByteArray();
  }

  /// The key that blocks the queue.
  public Bytes key() {
    return Bytes.of(key);
  }
}
