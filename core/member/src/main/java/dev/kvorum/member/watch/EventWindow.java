package dev.kvorum.member.watch;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.Revision;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The events of some revisions, sorted out to the watchers that want them. The changes come from a live batch on the
/// watch loop, or from the history on a worker.
///
/// The window holds whole revisions, up to a limit of memory. Each watcher's part of the revision `from` is also
/// measured. If that revision alone exceeds the limit, the rest of it is only measured, for [PieceReader].
final class EventWindow {
  /// The heap that an event takes without its records, and that each of its watchers adds.
  private static final int EVENT_BYTES = 192;
  private static final int REFERENCE_BYTES = 6;

  /// A read of the history also ends after so many bytes of changes, wanted or not, so that others get their turn.
  private static final long SCANNED_BYTES_MAX = 4L << 20;

  /// The events of one watcher.
  static final class Part {
    final List<WatchEvent> held = new ArrayList<>(1);
    /// The number of its events of the revision `from`, and the messages that they make.
    int events;
    final List<Measure> messages = new ArrayList<>();

    private void measure(int sub, int eventBytes, long messageBytesMax) {
      if (events++ == 0 || messages.getLast().bytes + eventBytes > messageBytesMax) {
        messages.add(new Measure(sub));
      }
      messages.getLast().events++;
      messages.getLast().bytes += eventBytes;
    }
  }

  /// The events of one message.
  static final class Measure {
    final int firstSub;
    int events;
    long bytes;

    private Measure(int firstSub) {
      this.firstSub = firstSub;
    }
  }

  final Map<Watcher, Part> parts = new LinkedHashMap<>();
  /// The last whole revision. A part can hold some events of the next one.
  long upTo;

  private final IntervalTree<Watcher> watchers;
  private final long from;
  private final long bytesMax;
  private final int fragmentBytes;
  /// The watchers that want the change that is being added.
  private final List<Watcher> wanting = new ArrayList<>();
  private long heldBytes;
  private long scannedBytes;
  private long scannedRevision;

  /// @param watchers the part of a watcher is useless if its cursor moves while changes are added
  /// @param fragmentBytes where the revision `from` is cut for a watcher with `fragment`
  EventWindow(IntervalTree<Watcher> watchers, long from, long upTo, long bytesMax, int fragmentBytes) {
    this.watchers = watchers;
    this.from = from;
    this.upTo = upTo;
    this.bytesMax = bytesMax;
    this.fragmentBytes = fragmentBytes;
  }

  EventWindow read(KvView view) throws CorruptionException {
    view.forEachChange(new Revision(from, 0), upTo, change -> scan(change, view));
    return this;
  }

  private boolean scan(Event change, KvView view) throws CorruptionException {
    if (change.main() > scannedRevision && scannedBytes >= SCANNED_BYTES_MAX) {
      upTo = scannedRevision;
      return false;
    }
    scannedRevision = change.main();
    scannedBytes += EVENT_BYTES + change.kv().length;
    return add(change, view);
  }

  /// @return false if the window is full, and ends before the revision of `change`
  boolean add(Event change, KvView view) throws CorruptionException {
    boolean isFull = heldBytes >= bytesMax;
    if (isFull && change.main() > from) {
      upTo = change.main() - 1;
      return false;
    }
    wanting.clear();
    watchers.visit(change.key().array(), wanting::add);
    wanting.removeIf(watcher -> change.main() < watcher.cursor() || !watcher.filter.acceptsTypeOf(change));
    if (wanting.isEmpty()) {
      return true;
    }
    boolean needsPrevious = false;
    for (Watcher watcher : wanting) {
      needsPrevious |= watcher.filter.prevKv();
    }
    WatchEvent event = new WatchEvent(change, needsPrevious ? view.previous(change) : null);
    heldBytes += EVENT_BYTES + event.size(true) + (long) REFERENCE_BYTES * wanting.size();
    for (Watcher watcher : wanting) {
      Part part = parts.computeIfAbsent(watcher, first -> new Part());
      if (change.main() == from) {
        part.measure(
            change.sub(), event.size(watcher.filter.prevKv()), watcher.fragment ? fragmentBytes : Long.MAX_VALUE);
      }
      if (!isFull) {
        part.held.add(event);
      }
    }
    return true;
  }
}
