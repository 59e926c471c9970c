package dev.kvorum.proxy;

import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.request.MemoryBudget;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The responses that wait for one client's watch stream, in order. Owned by the loop of [JoinedWatches].
///
/// They stay here and not in the transport, so that [SlowWatchers] can drop the events again.
final class WatchBacklog {
  /// What an entry takes besides its response.
  private static final int ENTRY_BYTES = 64;

  private final ServerCallAdapter client;
  private final MemoryBudget memory;
  private final SlowWatchers slow;
  private final Queue<Entry> entries = new ArrayDeque<>();
  /// The last response that was sent, until the client has read most of it.
  private @Nullable Entry sent;

  /// A place in the order of responses.
  static final class Entry {
    /// Null if the response must not be dropped.
    private final @Nullable Follower follower;
    private long watchId;
    private @Nullable SharedResponse response;

    private Entry(@Nullable Follower follower) {
      this.follower = follower;
    }
  }

  WatchBacklog(ServerCallAdapter client, MemoryBudget memory, SlowWatchers slow) {
    this.client = client;
    this.memory = memory;
    this.slow = slow;
  }

  /// Keeps a place for a response that is not known yet. Clients match `created` responses to requests by their order.
  Entry reserve() {
    return add(new Entry(null));
  }

  void fill(Entry place, WatchResponse response) {
    fill(place, response.getWatchId(), new SharedResponse(response));
  }

  /// Queues events or a progress notification.
  void add(Follower follower, SharedResponse response) {
    fill(add(new Entry(follower)), follower.id(), response);
    if (!entries.isEmpty()) {
      slow.add(this);
    }
  }

  private Entry add(Entry entry) {
    memory.force(ENTRY_BYTES);
    entries.add(entry);
    return entry;
  }

  private void fill(Entry entry, long watchId, SharedResponse response) {
    response.hold(memory);
    entry.watchId = watchId;
    entry.response = response;
    flush();
  }

  void flush() {
    while (client.isReady()) {
      releaseSent();
      Entry next = entries.peek();
      if (next == null || next.response == null) {
        break;
      }
      sent = entries.remove();
      client.sendMessage(next.response.forWatch(next.watchId));
    }
    if (entries.isEmpty()) {
      slow.remove(this);
    }
  }

  /// Drops the events that can be read again. Their watches resume when the client is ready.
  ///
  /// @return false if there were none
  boolean dropEvents() {
    Map<Follower, Long> firstDropped = new LinkedHashMap<>();
    for (int left = entries.size(); left > 0; left--) {
      Entry entry = entries.remove();
      Follower follower = entry.follower;
      if (follower != null && follower.canRewind() && entry.response != null && entry.response.firstRevision() > 0) {
        firstDropped.putIfAbsent(follower, entry.response.firstRevision());
      }
      if (firstDropped.containsKey(follower)) { // also a progress notification, which would skip the events
        release(entry);
      } else {
        entries.add(entry);
      }
    }
    firstDropped.forEach(Follower::rewind);
    return !firstDropped.isEmpty();
  }

  void close() {
    entries.forEach(this::release);
    entries.clear();
    releaseSent();
    slow.remove(this);
  }

  private void releaseSent() {
    if (sent != null) {
      release(sent);
      sent = null;
    }
  }

  private void release(Entry entry) {
    memory.give(ENTRY_BYTES);
    if (entry.response != null) {
      entry.response.release(memory);
    }
  }
}
