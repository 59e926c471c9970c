package dev.kvorum.client;

/// The kind of lock that [Etcd#tryLock(LockRequest, Lease, java.time.Duration)] takes. All kinds are granted in the
/// order of the requests. A lock owns all keys that begin with its name and a slash.
///
/// The library `recipes` has these locks with leases of their own.
public final class LockRequest {
  private final LockQueue queue;
  private final Bytes value;

  private LockRequest(LockQueue queue, Bytes value) {
    this.queue = queue;
    this.value = value;
  }

  /// One holder at a time, as Go's `concurrency.Mutex`.
  public static LockRequest exclusive(String name) {
    return permit(name, 1);
  }

  /// The read side of Go's `recipe.RWMutex`: it waits only for earlier [#write] requests.
  public static LockRequest read(String name) {
    return new LockRequest(new LockQueue(name, LockQueue.Kind.READ, 1), Bytes.EMPTY);
  }

  /// The write side of Go's `recipe.RWMutex`: it waits for all earlier requests.
  public static LockRequest write(String name) {
    return new LockRequest(new LockQueue(name, LockQueue.Kind.WRITE, 1), Bytes.EMPTY);
  }

  /// One permit of a semaphore: it waits until fewer than `permits` earlier requests are left.
  public static LockRequest permit(String name, int permits) {
    if (permits < 1) {
      throw new IllegalArgumentException("a semaphore needs at least one permit, not " + permits);
    }
    return new LockRequest(new LockQueue(name, LockQueue.Kind.PLAIN, permits), Bytes.EMPTY);
  }

  /// Stores `text` in the request's key, for example to name the holder.
  public LockRequest withValue(String text) {
    return new LockRequest(queue, Bytes.of(text));
  }

  LockQueue queue() {
    return queue;
  }

  Bytes value() {
    return value;
  }
}
