package dev.kvorum.client;

import dev.kvorum.client.Get.Order;
import dev.kvorum.client.Get.Window;

/// The keys of a lock or an election, in the layout of etcd's Go package `concurrency`, so that its users and ours
/// exclude each other. Each holder and waiter has the key `name/<lease ID in hex>`. The oldest key under `name/` is
/// the holder's.
record LockQueue(String name) {
  Bytes keyOf(long lease) {
    return Bytes.of(name + suffix(lease));
  }

  /// With a sign for a negative ID, as Go prints it.
  private static String suffix(long lease) {
    return "/" + Long.toString(lease, 16);
  }

  KeyRange range() {
    return KeyRange.prefix(name + "/");
  }

  /// Reads the holder's key.
  Get first() {
    return Get.of(range()).orderedBy(Order.CREATE_REVISION).limit(1);
  }

  /// Reads the newest key that was created before `revision`.
  Get before(long revision) {
    return Get.of(range())
        .within(new Window(0, 0, 0, revision - 1))
        .orderedBy(Order.CREATE_REVISION)
        .descending()
        .limit(1);
  }

  /// Checks a key that the owner of `lease` is about to wait for. A foreign key with another lease is only logged: it
  /// ends with that lease, and can be the entry of a client with another layout, or of a lock with a longer name.
  ///
  /// @throws ForeignKeyException if the wait would not end by itself
  void checkPredecessor(KeyValue found, long lease) {
    if (found.lease() == 0 || found.lease() == lease && !found.key().text().endsWith(suffix(lease))) {
      throw new ForeignKeyException(name, found.key());
    }
    if (!found.key().equals(keyOf(found.lease()))) {
      System.getLogger(Etcd.class.getPackageName())
          .log(
              System.Logger.Level.WARNING,
              "the lock or election \"" + name + "\" waits for the key \"" + found.key().text()
                  + "\", which is under its prefix but is not the key of one of its holders or waiters");
    }
  }
}
