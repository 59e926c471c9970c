package dev.kvorum.interop.trial;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Changes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Event;
import dev.kvorum.client.Get;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Watch;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.sim.Finding;
import dev.kvorum.testing.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The revision of each key under a prefix, from one list and one watch that lasts for the whole run.
final class WatchCache {
  private static final int PAGE_KEYS = 500;

  private final Etcd etcd;
  private final String prefix;
  private final Map<Bytes, Long> keys;
  private final Watch watch;
  private volatile long revision;

  WatchCache(Etcd etcd, String prefix) {
    this.etcd = etcd;
    this.prefix = prefix;
    revision = etcd.keys().run(Get.of(prefix)).revision();
    keys = list(revision);
    watch = etcd.watch(WatchRequest.prefix(prefix).fromRevision(revision + 1).withPrevious());
  }

  /// Takes the next response, if one comes soon.
  void receive() throws InterruptedException {
    Changes changes;
    try {
      changes = watch.next(Duration.ofSeconds(1));
    } catch (RequestException e) {
      throw new Finding.Found("watch is reliable", "the watch has ended after revision " + revision + ": " + e);
    }
    if (changes != null) {
      apply(changes.events());
    }
  }

  private synchronized void apply(List<Event> events) {
    for (Event event : events) {
      long at = event.keyValue().modRevision();
      Long cached = event.kind() == Event.Kind.DELETE ? keys.remove(event.key()) : keys.put(event.key(), at);
      KeyValue previous = event.previous();
      if (at < revision || !Objects.equals(cached, previous == null ? null : previous.modRevision())) {
        throw new Finding.Found(
            "watch is reliable",
            "after revision %d, an event of %s at %d follows %s, but the cache had %s"
                .formatted(revision, event.key(), at, previous == null ? null : previous.modRevision(), cached));
      }
      revision = at;
    }
  }

  /// Waits until the cache is past `reached`, and compares it with a list at its revision.
  void requireEqualToList(long reached) {
    Await.until("the watch of " + prefix + " is past revision " + reached, () -> revision > reached);
    Map<Bytes, Long> cached;
    long at;
    synchronized (this) {
      cached = new HashMap<>(keys);
      at = revision;
    }
    if (!Retries.untilAnswered("a list of " + prefix, () -> list(at)).equals(cached)) {
      throw new Finding.Found("watch is reliable", "the events of " + prefix + " differ from a list at revision " + at);
    }
  }

  private Map<Bytes, Long> list(long at) {
    Map<Bytes, Long> listed = new HashMap<>();
    for (GetResult page : etcd.keys().pages(Get.prefix(prefix).atRevision(at), PAGE_KEYS)) {
      page.keyValues().forEach(kv -> listed.put(kv.key(), kv.modRevision()));
    }
    return listed;
  }
}
