package dev.kvorum.client;

import dev.kvorum.client.Get.Order;
import dev.kvorum.client.Get.Window;
import java.util.List;

/// The keys of a lock or an election, in the layout of etcd's Go package `concurrency`, so that its users and ours
/// exclude each other. Each holder and waiter has the key `name/<lease ID in hex>`. The oldest key under `name/` is
/// the holder's. A read-write lock has its keys under `name/read/` and `name/write/`, as Go's `RWMutex` does.
///
/// @param permits a key waits while it has this many predecessors, or more
record LockQueue(String name, Kind kind, int permits) {
  enum Kind {
    PLAIN(""),
    READ("/read"),
    WRITE("/write");

    private final String path;

    Kind(String path) {
      this.path = path;
    }
  }

  LockQueue(String name) {
    this(name, Kind.PLAIN, 1);
  }

  /// A lease has at most one key in each directory.
  String directory() {
    return name + kind.path;
  }

  Bytes keyOf(long lease) {
    return Bytes.of(directory() + suffix(lease));
  }

  /// With a sign for a negative ID, as Go prints it.
  private static String suffix(long lease) {
    return "/" + Long.toString(lease, 16);
  }

  /// The keys that can be predecessors.
  KeyRange range() {
    return KeyRange.prefix(name + (kind == Kind.READ ? Kind.WRITE.path : "/"));
  }

  /// Reads the holder's key.
  Get first() {
    return Get.of(range()).orderedBy(Order.CREATE_REVISION).limit(1);
  }

  /// Reads the position of the key that `lease` has created at `createRevision`.
  Txn read(long lease, long createRevision) {
    Get predecessors =
        Get.of(range())
            .within(new Window(0, 0, 0, createRevision - 1))
            .orderedBy(Order.CREATE_REVISION)
            .descending()
            .limit(permits);
    return Txn.of(predecessors, Get.of(KeyRange.of(keyOf(lease))));
  }

  /// @param result of [#read]
  Position position(TxnResult result, long createRevision) {
    boolean exists = result.got(1).first().filter(own -> own.createRevision() == createRevision).isPresent();
    List<KeyValue> predecessors = result.got(0).keyValues();
    return new Position(result.revision(), exists, exists && predecessors.size() < permits, predecessors);
  }

  /// Where a key is in its queue at `revision`.
  ///
  /// @param predecessors the nearest ones, at most one for each permit; a waiter waits at least until one of them ends
  record Position(long revision, boolean exists, boolean isHolder, List<KeyValue> predecessors) {}

  private boolean isEntry(KeyValue found) {
    if (kind == Kind.PLAIN) {
      return found.key().equals(keyOf(found.lease()));
    }
    String key = found.key().text(); // Go ends these keys with a time
    return key.startsWith(name + Kind.READ.path + "/") || key.startsWith(name + Kind.WRITE.path + "/");
  }

  /// Checks a key that the owner of `lease` is about to wait for. A foreign key with another lease is only logged: it
  /// ends with that lease, and can be the entry of a client with another layout, or of a lock with a longer name.
  ///
  /// @throws ForeignKeyException if the wait would not end by itself
  void checkPredecessor(KeyValue found, long lease) {
    if (found.lease() == 0 || found.lease() == lease && !found.key().text().endsWith(suffix(lease))) {
      throw new ForeignKeyException(name, found.key());
    }
    if (!isEntry(found)) {
      ClientLog.writeNow(
          System.Logger.Level.WARNING,
          "the lock or election \"" + name + "\" waits for the key \"" + found.key().text()
              + "\", which is under its prefix but is not the key of one of its holders or waiters",
          null);
    }
  }
}
