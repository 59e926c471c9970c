package dev.kvorum.member.watch;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.keys.KvView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a revision whose events are too many to keep in memory, such as the deletion of a million keys.
///
/// Each matching event is encoded as it is read, so only the bytes to be sent are kept. Watchers with the same filter
/// share them. If memory is short, the last watchers are served in a later pass. A revision that exceeds the limit for
/// a single watcher cannot be sent whole. The watch loop sets up the read, a worker runs it, and the loop takes the
/// result.
final class LargeRevision {
  private static final int PIECE_BYTES = 64 * 1024;
  /// Most watchers want little of it, or nothing.
  private static final int FIRST_ROOM_BYTES = 512;

  private final long revision;
  private final long bytesMax;
  private final List<Part> parts = new ArrayList<>();
  private final IntervalTree<Part> byKeys = new IntervalTree<>();
  private long bytes;
  /// The number of parts that have not been dropped for lack of memory.
  private int given;

  /// The events for watchers with the same keys and filters.
  static final class Part {
    private final Watcher asked;
    private final List<Encoded> pieces = new ArrayList<>();
    private ProtoWriter open = new ProtoWriter(0);
    private int events;
    private long bytes;
    private boolean given = true;
    private boolean tooLarge;

    private Part(Watcher asked) {
      this.asked = asked;
    }

    private boolean serves(Watcher watcher) {
      return Arrays.equals(asked.begin, watcher.begin)
          && Arrays.equals(asked.end, watcher.end)
          && asked.noPut == watcher.noPut
          && asked.noDelete == watcher.noDelete
          && asked.prevKv == watcher.prevKv;
    }

    private void add(WatchEvent event) {
      if (events == 0 || open.size() + event.size(asked.prevKv) > PIECE_BYTES) {
        endPiece();
        open = new ProtoWriter(events == 0 ? FIRST_ROOM_BYTES : PIECE_BYTES);
      }
      event.writeTo(open, asked.prevKv);
      events++;
      bytes += event.size(asked.prevKv);
    }

    private void endPiece() {
      if (open.size() > 0) {
        pieces.add(open.finish());
        open = new ProtoWriter(0);
      }
    }

    private void forgo() {
      given = false;
      pieces.clear();
      open = new ProtoWriter(0);
    }

    /// The encoded `events` fields, tags included, each in one piece.
    List<Encoded> pieces() {
      return pieces;
    }

    int events() {
      return events;
    }

    long bytes() {
      return bytes;
    }

    /// False when there was no room for it.
    boolean isGiven() {
      return given;
    }

    /// Whether this part alone exceeded the memory limit.
    boolean isTooLarge() {
      return tooLarge;
    }
  }

  /// @param watchers whose next revision this is, in order of priority
  /// @param bytesMax for all their events together
  LargeRevision(long revision, List<Watcher> watchers, long bytesMax) {
    this.revision = revision;
    this.bytesMax = bytesMax;
    for (Watcher watcher : watchers) {
      if (find(watcher) == null) {
        Part part = new Part(watcher);
        parts.add(part);
        given++;
        byKeys.add(watcher.begin, watcher.end, part);
      }
    }
  }

  private @Nullable Part find(Watcher watcher) {
    for (Part part : parts) {
      if (part.serves(watcher)) {
        return part;
      }
    }
    return null;
  }

  long revision() {
    return revision;
  }

  long bytesMax() {
    return bytesMax;
  }

  /// The part for `watcher`; null when it was not one of the watchers.
  @Nullable Part of(Watcher watcher) {
    return find(watcher);
  }

  /// Called by a worker.
  void read(KvView view) throws CorruptionException {
    List<Part> wanting = new ArrayList<>();
    view.forEachChange(
        revision,
        event -> {
          byKeys.visit(event.key().array(), wanting::add);
          give(event, wanting, view);
          wanting.clear();
          return given > 0;
        });
    parts.forEach(Part::endPiece);
  }

  private void give(Event event, List<Part> wanting, KvView view) throws CorruptionException {
    WatchEvent plain = null;
    WatchEvent withPrevious = null;
    for (Part part : wanting) {
      boolean filtered = event.type() == Event.Type.DELETE ? part.asked.noDelete : part.asked.noPut;
      if (!part.given || filtered) {
        continue;
      }
      if (part.asked.prevKv) {
        withPrevious = withPrevious == null ? new WatchEvent(event, view.previous(event)) : withPrevious;
      } else {
        plain = plain == null ? new WatchEvent(event, null) : plain;
      }
      WatchEvent wanted = part.asked.prevKv ? withPrevious : plain;
      if (wanted != null) {
        bytes -= part.bytes;
        part.add(wanted);
        bytes += part.bytes;
        makeRoom();
      }
    }
  }

  /// Drops the last parts until the others fit.
  private void makeRoom() {
    for (int i = parts.size() - 1; bytes > bytesMax && i >= 0; i--) {
      Part last = parts.get(i);
      if (last.given && last.bytes > 0) {
        bytes -= last.bytes;
        last.tooLarge = bytes == 0;
        last.forgo();
        given--;
      }
    }
  }
}
