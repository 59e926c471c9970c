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

/// One revision with more changes than are held, for watchers that have come to it: a deletion of a million keys is
/// one.
///
/// It is read change by change, and for whoever wants a change that is encoded at once: what is held is what will be
/// sent. Watchers that want the same share it. Where all of them want more than there is memory for, the last go
/// without, and have their turn later; what is more than that for one alone can never be sent whole. Described by the
/// watch loop, read by a worker, and the loop's again.
final class LargeRevision {
  private static final int PIECE_BYTES = 64 * 1024;
  /// Most watchers want little of it, or nothing.
  private static final int FIRST_ROOM_BYTES = 512;

  private final long revision;
  private final long bytesMax;
  private final List<Part> parts = new ArrayList<>();
  private final IntervalTree<Part> byKeys = new IntervalTree<>();
  private long bytes;
  /// Parts that have not gone without.
  private int given;

  /// What watchers of the same keys and kinds of change are sent.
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

    /// Whether it alone took more room than there was.
    boolean isTooLarge() {
      return tooLarge;
    }
  }

  /// @param watchers whose next revision this is, in the order of their turns
  /// @param bytesMax to be held for all of them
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

  /// What is there for `watcher`; null when it was not among those it was read for.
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

  /// Lets the last go without until the others have room.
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
