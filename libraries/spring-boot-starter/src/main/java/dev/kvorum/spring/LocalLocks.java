package dev.kvorum.spring;

import dev.kvorum.recipes.HeldLock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The state of the locks that threads of this process hold or wait for. An entry ends with its last reference.
final class LocalLocks {
  static final class Entry {
    final ReentrantLock lock = new ReentrantLock(true);

    /// Guarded by `lock`.
    @Nullable HeldLock held;

    /// The thread that has acquired the lock in etcd last.
    volatile @Nullable Thread holder;

    private final CompletableFuture<Void> unused = new CompletableFuture<>();
    private int references;

    /// Done when no thread holds the lock or waits for it, and its key in etcd is released.
    CompletableFuture<Void> unused() {
      return unused;
    }
  }

  private final Map<String, Entry> entries = new HashMap<>();

  synchronized Entry retain(String name) {
    Entry entry = entries.computeIfAbsent(name, unused -> new Entry());
    entry.references++;
    return entry;
  }

  synchronized void release(String name) {
    Entry entry = entries.get(name);
    if (entry != null && --entry.references == 0) {
      entries.remove(name);
      entry.unused.complete(null);
    }
  }

  synchronized Optional<Entry> find(String name) {
    return Optional.ofNullable(entries.get(name));
  }

  synchronized Entry ofCurrentThread(String name) {
    Entry entry = entries.get(name);
    if (entry == null || !entry.lock.isHeldByCurrentThread()) {
      throw new IllegalMonitorStateException("the current thread does not hold the lock " + name);
    }
    return entry;
  }

  synchronized int size() {
    return entries.size();
  }
}
