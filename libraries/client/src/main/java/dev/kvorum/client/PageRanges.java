package dev.kvorum.client;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/// Chooses the range of each request of [Pages], so that it holds only a few pages.
///
/// etcd visits all keys of the requested range to count them, whatever the limit. Requesting the whole remainder for
/// each page would take quadratic time. So a request covers one *block*: the remaining keys that share some leading
/// bits with the next possible key. The count in the response shows how good the guess was. After a block with few
/// keys, the next one is wider. A block with too many keys is read in narrower blocks.
///
/// A key is counted a few times in its narrowest block, and once in each block around that. The ranges leave no gaps,
/// so a bad guess costs only time.
final class PageRanges {
  /// A smaller remainder is not worth the additional requests.
  private static final int COUNTED_KEYS_MAX = 4_096;

  private final long blockKeysMax;
  /// The innermost comes first, and the whole range last.
  private final Deque<Part> parts = new ArrayDeque<>();
  private KeyRange range;
  /// Whether [#range] is the rest of a small part, and not a new block.
  private boolean isCounted;
  private Bytes lastKey = Bytes.EMPTY;
  private long keysRead;

  /// A range that the server has counted and that still has unread keys. It keeps its own width of blocks, so the width
  /// that suits the gaps between large directories is not lost while one of them is read.
  private static final class Part {
    final Bytes end;
    /// The value of `keysRead` after its last key.
    final long keysUntilEnd;
    /// How many leading bits the keys of its next block share.
    int bits;
    /// In a row.
    int emptyBlocks;

    Part(Bytes end, long keysUntilEnd, int bits) {
      this.end = end;
      this.keysUntilEnd = keysUntilEnd;
      this.bits = bits;
    }

    void widen(int by) {
      bits = Math.max(0, bits - by);
    }
  }

  PageRanges(Get get, int pageSize) {
    this.range = get.range();
    boolean countsMatch = get.window().equals(Get.Window.ANY); // a count ignores the window
    this.blockKeysMax = countsMatch ? Math.max(COUNTED_KEYS_MAX, 4L * pageSize) : Long.MAX_VALUE;
  }

  KeyRange next() {
    return range;
  }

  long keysRead() {
    return keysRead;
  }

  /// @param response to the request for [#next]
  /// @return whether there are more keys
  boolean advance(GetResult response) {
    List<KeyValue> found = response.keyValues();
    if (!found.isEmpty()) {
      if (!isCounted) {
        enterBlock(found, response.count());
      }
      lastKey = found.get(found.size() - 1).key();
      keysRead += found.size();
    } else if (!parts.isEmpty()) {
      parts.element().widen(++parts.element().emptyBlocks);
    }
    if (response.more() && !found.isEmpty()) {
      continueAt(Bytes.wrap(Arrays.copyOf(lastKey.array(), lastKey.size() + 1)));
      return true;
    }
    Bytes from = range.end();
    while (!parts.isEmpty() && (from.equals(parts.element().end) || keysRead == parts.element().keysUntilEnd)) {
      from = parts.pop().end;
    }
    if (!parts.isEmpty()) {
      continueAt(from);
    }
    return !parts.isEmpty();
  }

  /// Makes a part of the block that has just been counted, and adapts the width of the block after it.
  private void enterBlock(List<KeyValue> found, long count) {
    Bytes first = found.get(0).key();
    int doublings = 63 - Long.numberOfLeadingZeros(blockKeysMax / found.size());
    int bits = Math.max(0, commonBits(first, found.get(found.size() - 1).key()) - doublings);
    Part outer = parts.peek();
    if (outer != null) {
      // behind a gap, there may be more gaps of that size; narrow blocks would have to widen again for each of them
      int gapBits = commonBits(lastKey, first) + 1;
      bits = outer.emptyBlocks > 0 && gapBits > outer.bits ? gapBits : Math.max(bits, outer.bits + 1);
      outer.emptyBlocks = 0;
      if (count > blockKeysMax) {
        outer.bits++;
      } else if (count < blockKeysMax / 4) {
        outer.widen(1);
      }
    }
    parts.push(new Part(range.end(), keysRead + count, bits));
  }

  private void continueAt(Bytes from) {
    Part part = parts.element();
    range = new KeyRange(from, part.end);
    isCounted = part.keysUntilEnd - keysRead <= blockKeysMax;
    if (!isCounted) {
      byte[] highest = Arrays.copyOf(from.array(), part.bits / 8 + 1);
      highest[part.bits / 8] |= (byte) (0xff >> (part.bits % 8));
      Bytes end = KeyRange.prefix(Bytes.wrap(highest)).end();
      range = range.contains(end) ? new KeyRange(from, end) : range;
    }
  }

  private static int commonBits(Bytes a, Bytes b) {
    int shorter = Math.min(a.size(), b.size());
    int i = Arrays.mismatch(a.array(), 0, shorter, b.array(), 0, shorter);
    return i < 0 ? 8 * shorter : 8 * i + Integer.numberOfLeadingZeros((a.array()[i] ^ b.array()[i]) << 24);
  }
}
