package dev.kvorum.ctl;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Changes;
import dev.kvorum.client.Delete;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Event;
import dev.kvorum.client.Get;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Keys;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.client.Watch;
import dev.kvorum.client.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Mirrors keys from one cluster to another, optionally under another prefix.
///
/// One source transaction becomes one transaction at the destination, if it fits the limit on operations. A change may
/// be written twice, which is harmless. No other client should write to the destination keys.
final class Mirror {
  private static final int PAGE_KEYS = 1_000;

  /// Of keys and values in one request: servers take no more than 1.5 MiB.
  private static final int REQUEST_BYTES_MAX = 1 << 20;

  private final Etcd source;
  private final Keys target;
  private final Bytes prefix;
  private final Bytes targetPrefix;
  private final int operationsMax;
  private final AtomicLong copied = new AtomicLong();

  private final List<Operation<?>> waiting = new ArrayList<>();
  private long waitingBytes;

  /// @param prefix of the keys to copy; empty for all
  /// @param targetPrefix what stands in its place there
  /// @param operationsMax which a transaction may have there
  Mirror(Etcd source, Etcd target, Bytes prefix, Bytes targetPrefix, int operationsMax) {
    this.source = source;
    this.target = target.keys().repeating();
    this.prefix = prefix;
    this.targetPrefix = targetPrefix;
    this.operationsMax = Math.max(1, operationsMax);
  }

  /// How many changes have been copied so far.
  long copied() {
    return copied.get();
  }

  /// Copies all keys as they are. @return the revision at which that was
  long copyPresent() {
    KeyRange range = range();
    long revision = 0;
    while (true) {
      GetResult page = source.keys().run(Get.of(range).limit(PAGE_KEYS).atRevision(revision));
      revision = revision == 0 ? page.revision() : revision;
      for (KeyValue pair : page.keyValues()) {
        add(Put.of(there(pair.key()), pair.value()), pair.key().size() + pair.value().size());
      }
      write();
      if (!page.more()) {
        return revision;
      }
      Bytes last = page.keyValues().getLast().key();
      range = new KeyRange(behind(last), range.end());
    }
  }

  private KeyRange range() {
    return prefix.isEmpty() ? KeyRange.all() : KeyRange.prefix(prefix);
  }

  private static Bytes behind(Bytes key) {
    byte[] next = new byte[key.size() + 1];
    System.arraycopy(key.toByteArray(), 0, next, 0, key.size());
    return Bytes.of(next);
  }

  private Bytes there(Bytes key) {
    byte[] from = key.toByteArray();
    byte[] to = new byte[targetPrefix.size() + from.length - prefix.size()];
    System.arraycopy(targetPrefix.toByteArray(), 0, to, 0, targetPrefix.size());
    System.arraycopy(from, prefix.size(), to, targetPrefix.size(), from.length - prefix.size());
    return Bytes.of(to);
  }

  /// Copies each change as it happens. Never returns.
  ///
  /// @param revision the first to copy
  void follow(long revision) throws InterruptedException {
    try (Watch watch = source.watch(WatchRequest.of(range()).fromRevision(revision))) {
      while (true) {
        Changes changes = watch.next();
        for (Event event : changes.events()) {
          Bytes key = there(event.key());
          if (event.kind() == Event.Kind.DELETE) {
            add(Delete.of(KeyRange.of(key)), key.size());
          } else {
            Bytes value = event.keyValue().value();
            add(Put.of(key, value), key.size() + value.size());
          }
        }
        write();
      }
    }
  }

  private void add(Operation<?> change, int bytes) {
    if (waiting.size() == operationsMax || waitingBytes + bytes > REQUEST_BYTES_MAX) {
      write();
    }
    waiting.add(change);
    waitingBytes += bytes;
  }

  private void write() {
    if (!waiting.isEmpty()) {
      target.run(new Txn(List.of(), waiting, List.of()));
      copied.addAndGet(waiting.size());
      waiting.clear();
      waitingBytes = 0;
    }
  }
}
