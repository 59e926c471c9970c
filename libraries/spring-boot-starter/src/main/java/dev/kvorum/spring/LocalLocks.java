package dev.kvorum.spring;

import dev.kvorum.recipes.HeldLock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The state of the locks that threads of this process hold or wait for. An entry ends with its last reference.
final class LocalLocks {
  static final class Entry {
    final ReentrantLock lock = new ReentrantLock(true);

    /// Guarded by `lock`.
    @Nullable HeldLock held;

    private int references;
  }

  private final Map<String, Entry> entries = new HashMap<>();

  synchronized Entry retain(String name) {
    Entry entry = entries.computeIfAbsent(name, unused -> new Entry());
    entry.references++;
    return entry;
  }

  synchronized void release(String name) {
    entries.computeIfPresent(name, (unused, entry) -> --entry.references == 0 ? null : entry);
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
