package dev.kvorum.bolt;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Invariant;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A position in a [Bucket], moved in key order. Each move returns whether the cursor is on an element; only then may
/// the element be read. Not thread-safe. Moves allocate nothing, except for one buffer.
///
/// A new cursor has no position: [#next] moves it to the first element, and [#previous] to the last. Past the end,
/// [#next] stays there and [#previous] returns to the last element; likewise before the start.
///
/// In a [WriteTx] it sees the transaction's own changes. After a change to its bucket other than by [#delete], it must
/// be positioned again with [#first], [#last] or [#seek].
///
/// It copies a leaf out of the mapping before it iterates over it. A sequential copy is several times faster than
/// scattered reads, and an array has cheaper bounds checks. It does not copy a leaf for a seek, or a leaf that spans
/// several pages.
public final class Cursor {
  private enum State {
    NEW,
    ON,
    GAP,
    AFTER_END,
    BEFORE_START
  }

  private enum Way {
    FIRST,
    LAST,
    KEY
  }

  private static final byte[] NO_KEY = {};
  private static final VarHandle WORD = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final Bucket bucket;
  private final Pages pages;
  private State state = State.NEW;
  private int changesSeen;
  private byte[] gapKey = NO_KEY;

  /// The branches above, root first: a node, or the offset of a page.
  private int depth;

  /// How many of these branches are verified.
  private int verifiedDepth;

  private @Nullable BranchNode[] branchNodes = new BranchNode[8];
  private long[] branchAts = new long[8];
  private int[] branchIndexes = new int[8];

  /// The leaf: a node, or a page.
  private @Nullable LeafNode leafNode;

  private long leafAt;
  private long leafEnd;
  private int leafCount;
  private int index;

  /// The leaf is verified up to here. The rest is verified when it is read.
  private long verifiedEnd;

  /// The bytes of the leaf, if it is [#copied].
  private byte[] copy = NO_KEY;

  private boolean copied;

  /// The element stood on.
  private long keyAt;

  private int keyLength;
  private int valueLength;
  private int flags;

  Cursor(Bucket bucket) {
    this.bucket = bucket;
    this.pages = bucket.pages;
  }

  public boolean first() throws CorruptionException {
    place(Way.FIRST, NO_KEY);
    return leafCount > 0 ? stand() : nextLeaf();
  }

  public boolean last() throws CorruptionException {
    place(Way.LAST, NO_KEY);
    return leafCount > 0 ? stand() : previousLeaf();
  }

  /// To the first element whose key is not below `key`.
  public boolean seek(byte[] key) throws CorruptionException {
    place(Way.KEY, key);
    return index < leafCount ? stand() : nextLeaf();
  }

  public boolean next() throws CorruptionException {
    if (state != State.ON) {
      return nextFromNowhere();
    }
    checkUnchanged();
    return ++index < leafCount ? step() : nextLeaf();
  }

  private boolean nextFromNowhere() throws CorruptionException {
    return switch (state) {
      case GAP -> seek(gapKey);
      case ON, AFTER_END -> false;
      case NEW, BEFORE_START -> first();
    };
  }

  public boolean previous() throws CorruptionException {
    if (state != State.ON) {
      return previousFromNowhere();
    }
    checkUnchanged();
    return --index >= 0 ? step() : previousLeaf();
  }

  private boolean previousFromNowhere() throws CorruptionException {
    return switch (state) {
      case GAP -> seek(gapKey) ? previous() : last();
      case ON, BEFORE_START -> false;
      case NEW, AFTER_END -> last();
    };
  }

  private void place(Way way, byte[] key) throws CorruptionException {
    bucket.checkOpen();
    changesSeen = bucket.changes;
    depth = 0;
    down(bucket.rootNode, bucket.rootId, way, key);
  }

  /// Goes down to a leaf.
  private void down(@Nullable Node node, long id, Way way, byte[] key) throws CorruptionException {
    while (node instanceof BranchNode branch) {
      int i = way == Way.FIRST ? 0 : way == Way.LAST ? branch.count - 1 : branch.childIndex(key);
      push(branch, 0, i);
      node = branch.childNode(i);
      id = branch.childId(i);
    }
    if (node != null) {
      enterNode((LeafNode) node, way, key);
      return;
    }
    long at = bucket.inlineAt;
    long end = bucket.inlineEnd;
    if (id != 0) {
      at = pages.at(id);
      end = pages.end(at);
      while (pages.isBranch(at)) {
        int i = way == Way.FIRST ? 0 : way == Way.LAST ? pages.count(at) - 1 : searchBranch(at, end, key);
        push(null, at, i);
        at = pages.at(pages.child(Pages.element(at, i)));
        end = pages.end(at);
      }
    }
    enterPage(at, end, way, key);
  }

  /// Seeks in key order mostly take the same child of an upper branch as the seek before.
  private int searchBranch(long at, long end, byte[] key) throws CorruptionException {
    return depth < branchAts.length && branchAts[depth] == at
        ? pages.searchBranch(at, end, key, branchIndexes[depth])
        : pages.searchBranch(at, end, key);
  }

  private void push(@Nullable BranchNode node, long at, int i) throws CorruptionException {
    if (depth == branchAts.length) {
      if (depth > Page.DEPTH_MAX) {
        throw pages.corrupt(at, "pages nest without end");
      }
      branchNodes = Arrays.copyOf(branchNodes, depth * 2);
      branchAts = Arrays.copyOf(branchAts, depth * 2);
      branchIndexes = Arrays.copyOf(branchIndexes, depth * 2);
    }
    if (branchAts[depth] != at) {
      verifiedDepth = Math.min(verifiedDepth, depth);
    }
    branchNodes[depth] = node;
    branchAts[depth] = at;
    branchIndexes[depth++] = i;
  }

  private void enterNode(LeafNode leaf, Way way, byte[] key) {
    leafNode = leaf;
    leafCount = leaf.count;
    if (way == Way.KEY) {
      int found = leaf.search(key);
      index = found >= 0 ? found : -1 - found;
    } else {
      index = way == Way.FIRST ? 0 : leafCount - 1;
    }
  }

  private void enterPage(long at, long end, Way way, byte[] key) throws CorruptionException {
    leafNode = null;
    copied = false;
    if (at != leafAt) {
      verifiedEnd = pages.verifyElements(at);
    }
    leafAt = at;
    leafEnd = end;
    leafCount = pages.count(at);
    if (way == Way.KEY) {
      int found = pages.searchLeaf(at, end, key);
      index = found >= 0 ? found : -1 - found;
      if (found < 0) {
        verifyBranches();
        verify(at, end - at);
      } else {
        verify(pages.leafKeyAt(Pages.element(at, found), end), key.length);
      }
    } else {
      verifyBranches();
      index = way == Way.FIRST ? 0 : leafCount - 1;
    }
  }

  /// A key that was found in a verified leaf is right in any case. Each other position depends on the branches.
  private void verifyBranches() {
    for (; verifiedDepth < depth; verifiedDepth++) {
      if (branchNodes[verifiedDepth] == null) {
        pages.verifyRead(branchAts[verifiedDepth], pages.end(branchAts[verifiedDepth]));
      }
    }
  }

  private boolean nextLeaf() throws CorruptionException {
    verifyBranches();
    while (depth > 0) {
      int top = depth - 1;
      BranchNode node = branchNodes[top];
      int i = branchIndexes[top] + 1;
      if (i == (node != null ? node.count : pages.count(branchAts[top]))) {
        depth = top;
        continue;
      }
      enterChild(top, node, i, Way.FIRST);
      if (leafCount > 0) {
        return step();
      }
    }
    state = State.AFTER_END;
    return false;
  }

  private boolean previousLeaf() throws CorruptionException {
    verifyBranches();
    while (depth > 0) {
      int top = depth - 1;
      int i = branchIndexes[top] - 1;
      if (i < 0) {
        depth = top;
        continue;
      }
      enterChild(top, branchNodes[top], i, Way.LAST);
      if (leafCount > 0) {
        return step();
      }
    }
    state = State.BEFORE_START;
    return false;
  }

  private void enterChild(int top, @Nullable BranchNode node, int i, Way way) throws CorruptionException {
    branchIndexes[top] = i;
    if (node != null) {
      down(node.childNode(i), node.childId(i), way, NO_KEY);
    } else {
      down(null, pages.child(Pages.element(branchAts[top], i)), way, NO_KEY);
    }
  }

  /// Whether the cursor is on an element that it reached from a neighbour, so that further steps are likely.
  private boolean step() throws CorruptionException {
    if (!copied && leafNode == null) {
      copyLeaf();
    }
    return stand();
  }

  private void copyLeaf() {
    long bytes = leafEnd - leafAt;
    if (bytes <= pages.pageSize) {
      if (copy.length == 0) {
        copy = new byte[pages.pageSize];
      }
      pages.map.copy(leafAt, copy, 0, (int) bytes);
      copied = true;
    }
  }

  /// Reads the element's numbers.
  private boolean stand() throws CorruptionException {
    LeafNode node = leafNode;
    if (node == null) {
      long element = Pages.element(leafAt, index);
      if (copied) {
        int at = Page.HEADER_BYTES + index * Page.ELEMENT_BYTES;
        standAt(element, (long) WORD.get(copy, at), (long) WORD.get(copy, at + 8));
      } else {
        standAt(element, pages.map.getLong(element), pages.map.getLong(element + 8));
      }
    } else {
      keyAt = node.keyAt(index);
      keyLength = node.keyLength(index);
      valueLength = node.valueLength(index);
      flags = node.flags(index);
    }
    state = State.ON;
    return true;
  }

  private void standAt(long element, long word, long lengths) throws CorruptionException {
    if (!Pages.isSoundLeafElement(word, lengths, leafEnd - element)) {
      throw pages.unsoundLeafElement(element);
    }
    keyAt = element + (word >>> 32);
    keyLength = (int) lengths;
    valueLength = (int) (lengths >>> 32);
    flags = (int) word;
  }

  /// A copy.
  public byte[] key() {
    byte[] key = new byte[keyLength];
    copyKey(key, 0);
    return key;
  }

  /// A copy. Of a bucket: its header, and its page if inline, as last committed.
  public byte[] value() {
    byte[] value = new byte[valueLength];
    copyValue(value, 0);
    return value;
  }

  public int keyLength() {
    checkOn();
    return keyLength;
  }

  public int valueLength() {
    checkOn();
    return valueLength;
  }

  /// Copies the key's bytes to `target` from `at` on.
  public void copyKey(byte[] target, int at) {
    checkOn();
    verify(keyAt, keyLength);
    LeafNode node = leafNode;
    if (node != null) {
      System.arraycopy(node.data, (int) keyAt, target, at, keyLength);
    } else if (copied) {
      System.arraycopy(copy, (int) (keyAt - leafAt), target, at, keyLength);
    } else {
      pages.map.copy(keyAt, target, at, keyLength);
    }
  }

  /// Copies the value's bytes to `target` from `at` on.
  public void copyValue(byte[] target, int at) {
    checkOn();
    verify(keyAt + keyLength, valueLength);
    LeafNode node = leafNode;
    if (node != null) {
      node.copyValue(index, pages, target, at);
    } else if (copied) {
      System.arraycopy(copy, (int) (keyAt - leafAt) + keyLength, target, at, valueLength);
    } else {
      pages.map.copy(keyAt + keyLength, target, at, valueLength);
    }
  }

  private void verify(long from, long length) {
    long to = from + length;
    if (to > verifiedEnd && leafNode == null) {
      pages.verifyRead(Math.max(from, verifiedEnd), to);
      if (from < verifiedEnd + pages.pageSize) {
        verifiedEnd = pages.roundUp(to);
      }
    }
  }

  /// One byte of the key, read in place.
  byte keyByte(int at) {
    checkOn();
    Objects.checkIndex(at, keyLength);
    LeafNode node = leafNode;
    return node == null ? pages.map.getByte(keyAt + at) : node.data[(int) keyAt + at];
  }

  /// One byte of the value, read in place.
  byte valueByte(int at) {
    checkOn();
    Objects.checkIndex(at, valueLength);
    LeafNode node = leafNode;
    return node == null ? pages.map.getByte(keyAt + keyLength + at) : node.valueByte(index, pages, at);
  }

  /// Whether the element is a nested bucket.
  public boolean isBucket() {
    checkOn();
    return flags == Page.BUCKET;
  }

  /// Removes the plain element. Then [#next] goes to the one after it and [#previous] to the one before.
  public void delete() throws CorruptionException {
    byte[] key = key();
    bucket.delete(key);
    state = State.GAP;
    gapKey = key;
  }

  private void checkOn() {
    Invariant.check(state == State.ON, "a cursor asked for an element stands on none");
    checkUnchanged();
  }

  private void checkUnchanged() {
    bucket.checkOpen();
    Invariant.check(changesSeen == bucket.changes, "a cursor used after its bucket changed");
  }
}
