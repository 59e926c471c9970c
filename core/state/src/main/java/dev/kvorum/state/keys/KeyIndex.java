package dev.kvorum.state.keys;

import dev.kvorum.env.Invariant;
import dev.kvorum.state.backend.RevisionMarks;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// User key → the revisions of its generations: a persistent B+ tree in byte order, owned by the apply loop.
///
/// A change copies the nodes on its path, unless this batch of changes made them: those it edits in place. [#view]
/// ends the batch: what it returns is never touched again, so that a thousand puts between two views copy each node at
/// most once, and readers need nothing but a root.
///
/// ```
///  batch 7: put a  → copies leaf L and root R as L7, R7
///           put b  → same leaf: edits L7
///           view   → (R7), and batch 8 begins
///  batch 8: put c  → copies L7 and R7 as L8, R8; readers of (R7) see neither
/// ```
/// Each branch knows how many live keys its children hold, so counting a range is two walks down. Leaves split where a
/// key is added behind the last one, not in the middle, so that keys created in order fill their leaves.
public final class KeyIndex implements RevisionRun.Target {
  private final RowLayout.Catalogue layouts = new RowLayout.Catalogue();
  private @Nullable Node root;
  private long batch = 1;
  private int keyCount;
  private long leafBytes;
  private @Nullable IndexView view;

  // What the last recursive edit had to say besides its node.
  private @Nullable Node splitOff;
  private byte[] splitBound = new byte[0];
  private @Nullable KeyEntry before;
  private int liveDelta;

  public KeyIndex() {}

  /// One with these keys, taken in order.
  static KeyIndex of(KeyIndexLoader.Source source, IndexLimit limit) throws IOException {
    KeyIndex index = new KeyIndex();
    KeyIndexLoader loader = new KeyIndexLoader(index.batch, index.layouts, limit);
    while (source.next()) {
      loader.add(source.key(), source.entry());
    }
    index.root = loader.finish();
    index.keyCount = loader.keyCount();
    index.leafBytes = index.root == null ? 0 : index.root.leafBytes();
    return index;
  }

  /// Gives away all keys, and is empty from then on.
  KeyIndexLoader.Source drain() {
    LeafDrain drain = new LeafDrain(root);
    clear();
    return drain;
  }

  void clear() {
    root = null;
    view = null;
    keyCount = 0;
    leafBytes = 0;
  }

  /// The tree as it is now, unchanging.
  IndexView view() {
    IndexView current = view;
    if (current == null) {
      current = new IndexView(root);
      view = current;
      batch++;
    }
    return current;
  }

  /// The tree as it is now, for the apply loop to look at before its next change only; does not end the batch.
  IndexView peek() {
    IndexView current = view;
    return current != null ? current : new IndexView(root);
  }

  /// Keys known, deleted but not yet compacted ones included.
  public int keyCount() {
    return keyCount;
  }

  /// What it takes on the heap, leaves and long bounds alone: branches are some percent of that. Costs nothing to ask.
  long leafBytes() {
    return leafBytes;
  }

  /// Adds a revision to `key`, which is kept if it is new.
  ///
  /// @param lease the slot of the lease it hangs on; 0 for none
  /// @return what the index knew of the key before
  @Nullable KeyEntry put(byte[] key, long main, int sub, int lease, int valueBytes) {
    return edit(
        key,
        old -> old == null ? KeyEntry.created(main, sub, lease, valueBytes) : old.put(main, sub, lease, valueBytes));
  }

  /// Marks a live `key` as deleted. @return what the index knew of the key before
  KeyEntry tombstone(byte[] key, long main, int sub) {
    KeyEntry old =
        edit(
            key,
            entry -> {
              Invariant.check(entry != null, "an unknown key is deleted");
              return entry.tombstone(main, sub);
            });
    if (old == null) {
      throw Invariant.unreachable("an unknown key is deleted");
    }
    return old;
  }

  /// Adds a revision read from the file; they come in order of revision.
  @Override
  public void add(StoredKv kv, long main, int sub, boolean tombstone, int lease) {
    edit(
        kv.keyArray(),
        old ->
            KeyEntry.restored(old, main, sub, kv.createRevision(), kv.version(), tombstone, lease, kv.valueLength()));
  }

  @FunctionalInterface
  interface Change {
    KeyEntry apply(@Nullable KeyEntry old);
  }

  /// @return what the index knew of the key before
  @Nullable KeyEntry edit(byte[] key, Change change) {
    view = null;
    before = null;
    if (root == null) {
      Leaf first = Leaf.of(batch, layouts, key, change.apply(null));
      root = first;
      keyCount++;
      leafBytes += first.heapBytes();
      return null;
    }
    liveDelta = 0;
    root = edit(root, key, change, true);
    if (splitOff != null) {
      root = Branch.above(batch, root, splitBound, splitOff);
      splitOff = null;
    }
    return before;
  }

  /// @param rightmost whether no key of the tree is above this subtree
  private Node edit(Node node, byte[] key, Change change, boolean rightmost) {
    return node instanceof Branch branch
        ? editBranch(branch, key, change, rightmost)
        : editLeaf((Leaf) node, key, change, rightmost);
  }

  private Branch own(Branch branch) {
    return branch.owner == batch ? branch : branch.copy(batch);
  }

  private Leaf editLeaf(Leaf shared, byte[] key, Change change, boolean rightmost) {
    int at = shared.search(key);
    if (at >= 0) {
      KeyEntry old = shared.entry(at);
      leafBytes -= shared.packedBytes() + old.logBytes();
      KeyEntry entry = change.apply(old);
      Leaf leaf = shared.owner == batch ? shared : shared.copy(batch);
      leaf.set(at, entry, layouts);
      leafBytes += leaf.packedBytes() + entry.logBytes();
      before = old;
      liveDelta = (entry.isLive() ? 1 : 0) - (old.isLive() ? 1 : 0);
      return leaf;
    }
    at = -at - 1;
    KeyEntry entry = change.apply(null);
    liveDelta = entry.isLive() ? 1 : 0;
    keyCount++;
    leafBytes += entry.logBytes() - shared.packedBytes();
    if (shared.hasRoomFor(key)) {
      Leaf leaf = shared.inserted(batch, layouts, at, key, entry);
      leafBytes += leaf.packedBytes();
      return leaf;
    }
    Leaf left = splitLeaf(shared, at, key, entry, rightmost && at == shared.size());
    leafBytes += left.packedBytes() + Branch.longBoundBytes(splitBound);
    if (splitOff instanceof Leaf right) {
      leafBytes += right.packedBytes();
    }
    return left;
  }

  /// @param appending whether the new key is above all others of the tree
  private Leaf splitLeaf(Leaf full, int at, byte[] key, KeyEntry entry, boolean appending) {
    int size = full.size();
    if (appending || size == 1) {
      Leaf added = Leaf.of(batch, layouts, key, entry);
      splitOff = at == 0 ? full : added;
      splitBound = at == 0 ? Leaf.divider(key, full.key(0)) : Leaf.divider(full.key(size - 1), key);
      return at == 0 ? added : full;
    }
    int cut = size / 2;
    Leaf left = full.slice(batch, 0, cut);
    Leaf right = full.slice(batch, cut, size);
    splitBound = Leaf.divider(full.key(cut - 1), full.key(cut));
    if (at < cut || at == cut && Arrays.compareUnsigned(key, splitBound) < 0) {
      left = left.inserted(batch, layouts, at, key, entry);
    } else {
      right = right.inserted(batch, layouts, at - cut, key, entry);
    }
    splitOff = right;
    return left;
  }

  private Node editBranch(Branch shared, byte[] key, Change change, boolean rightmost) {
    int at = shared.childFor(key);
    boolean last = rightmost && at == shared.size - 1;
    Node child = edit(shared.children[at], key, change, last);
    Branch branch = own(shared);
    Node added = splitOff;
    if (added == null) {
      branch.set(at, child, branch.liveAt(at) + liveDelta);
      return branch;
    }
    byte[] bound = splitBound;
    splitOff = null;
    branch.set(at, child, child.live());
    if (branch.size < Branch.WIDTH) {
      branch.insert(at + 1, bound, added);
      return branch;
    }
    Branch right = branch.split(last ? branch.size - 1 : Branch.WIDTH / 2);
    splitOff = right;
    splitBound = right.bounds[0];
    if (at < branch.size) {
      branch.insert(at + 1, bound, added);
    } else {
      right.insert(at + 1 - branch.size, bound, added);
    }
    return branch;
  }

  /// Deletes the live keys of one leaf, the one that `from` falls into, as far as they are not below `from` nor at or
  /// above `end`: many keys at the price of few.
  ///
  /// @param end null for no end
  /// @param deleted hears of each leaf before it is changed, and which of its rows go
  /// @return where the next call begins; null when that was the last leaf
  byte @Nullable [] deleteLeaf(byte[] from, byte @Nullable [] end, long main, int firstSub, LeafVisitor deleted) {
    byte[] next = null;
    Node node = root;
    while (node instanceof Branch branch) {
      int at = branch.childFor(from);
      if (at + 1 < branch.size) {
        next = branch.bounds[at + 1];
      }
      node = branch.children[at];
    }
    if (node instanceof Leaf leaf && root != null) {
      int first = leaf.ceiling(from);
      int stop = end == null ? leaf.size() : leaf.ceiling(end);
      if (leaf.hasLive(first, stop)) {
        deleted.visit(leaf, first, stop);
        view = null;
        root = delete(root, from, first, stop, main, firstSub);
      }
    }
    return next == null || end != null && Arrays.compareUnsigned(next, end) >= 0 ? null : next;
  }

  /// Hears of some rows of a leaf.
  @FunctionalInterface
  interface LeafVisitor {
    void visit(Leaf leaf, int from, int to);
  }

  private Node delete(Node node, byte[] from, int first, int stop, long main, int firstSub) {
    return switch (node) {
      case Leaf shared -> {
        leafBytes -= shared.heapBytes();
        Leaf leaf = shared.owner == batch ? shared : shared.copy(batch);
        leaf.tombstone(first, stop, main, firstSub, layouts);
        leafBytes += leaf.heapBytes();
        yield leaf;
      }
      case Branch shared -> {
        int at = shared.childFor(from);
        Node child = delete(shared.children[at], from, first, stop, main, firstSub);
        Branch branch = own(shared);
        branch.set(at, child, child.live());
        yield branch;
      }
    };
  }

  /// Compacts at `rev` the leaf that `from` falls into.
  ///
  /// @param dropped gets a mark for each dropped revision up to the previous compaction
  /// @return where the next call begins; null when that was the last leaf
  byte @Nullable [] compactLeaf(byte[] from, long rev, RevisionMarks dropped) {
    byte[] next = null;
    Node node = root;
    while (node instanceof Branch branch) {
      int at = branch.childFor(from);
      if (at + 1 < branch.size) {
        next = branch.bounds[at + 1];
      }
      node = branch.children[at];
    }
    if (node instanceof Leaf leaf && isTouched(leaf, rev)) {
      shrink(from, shared -> compactEntries(shared, rev, dropped));
    }
    return next;
  }

  /// Forgets the keys of `range` and all their revisions at once, for who keeps no history here.
  void remove(KeyRange range) {
    byte[] end = range.isSingle() ? IndexView.successor(range.startArray()) : range.endArray();
    IndexView.Walk walk = peek().walk(range);
    while (walk.next()) {
      shrink(
          walk.key(),
          leaf -> without(leaf, leaf.ceiling(range.startArray()), end == null ? leaf.size() : leaf.ceiling(end)));
      walk = peek().walk(range);
    }
  }

  /// Changes the leaf that `from` falls into.
  private void shrink(byte[] from, Shrinking change) {
    if (root != null) {
      view = null;
      root = collapsed(shrink(root, from, change));
    }
  }

  /// What is left of a leaf; null when nothing is.
  @FunctionalInterface
  private interface Shrinking {
    @Nullable Leaf apply(Leaf leaf);
  }

  private static boolean isTouched(Leaf leaf, long rev) {
    for (int row = 0; row < leaf.size(); row++) {
      boolean goes = leaf.hasOlder(row) ? leaf.entry(row).firstKept(rev) > 0 : !leaf.isLive(row) && leaf.main(row) < rev;
      if (goes) {
        return true;
      }
    }
    return false;
  }

  private static @Nullable Node collapsed(@Nullable Node node) {
    Node top = node;
    while (top instanceof Branch branch && branch.size == 1) {
      top = branch.children[0];
    }
    return top;
  }

  /// @return what replaces `node`; null when nothing is left of it
  private @Nullable Node shrink(Node node, byte[] from, Shrinking change) {
    return switch (node) {
      case Leaf leaf -> {
        leafBytes -= leaf.heapBytes();
        Leaf left = change.apply(leaf);
        leafBytes += left == null ? 0 : left.heapBytes();
        yield left;
      }
      case Branch shared -> {
        int at = shared.childFor(from);
        Node child = shrink(shared.children[at], from, change);
        Branch branch = own(shared);
        if (child == null) {
          leafBytes -= branch.size == 1 ? 0 : Branch.longBoundBytes(branch.bounds[Math.max(at, 1)]);
          branch.remove(at);
        } else {
          branch.set(at, child, child.live());
          if (child.size() < (child instanceof Leaf ? Leaf.WIDTH_MIN : Branch.WIDTH_MIN)) {
            joinChild(branch, at);
          }
        }
        yield branch.size == 0 ? null : branch;
      }
    };
  }

  private @Nullable Leaf compactEntries(Leaf leaf, long rev, RevisionMarks dropped) {
    byte[][] keys = new byte[leaf.size()][];
    KeyEntry[] kept = new KeyEntry[leaf.size()];
    int count = 0;
    for (int row = 0; row < leaf.size(); row++) {
      KeyEntry old = leaf.entry(row);
      for (int at = 0, end = old.firstKept(rev); at < end && old.mainAt(at) <= dropped.last(); at++) {
        dropped.mark(old.mainAt(at), old.subAt(at));
      }
      KeyEntry entry = old.compacted(rev);
      if (entry != null) {
        keys[count] = leaf.key(row);
        kept[count++] = entry;
      }
    }
    keyCount -= leaf.size() - count;
    return count == 0 ? null : Leaf.of(batch, layouts, keys, kept, 0, count);
  }

  private @Nullable Leaf without(Leaf leaf, int from, int to) {
    int removed = to - from;
    byte[][] keys = new byte[leaf.size() - removed][];
    KeyEntry[] kept = new KeyEntry[keys.length];
    for (int i = 0; i < keys.length; i++) {
      int row = i < from ? i : i + removed;
      keys[i] = leaf.key(row);
      kept[i] = leaf.entry(row);
    }
    keyCount -= removed;
    return keys.length == 0 ? null : Leaf.of(batch, layouts, keys, kept, 0, keys.length);
  }

  /// Joins child `at` of a branch we own with a neighbour, if both together leave room to grow.
  private void joinChild(Branch branch, int at) {
    if (at > 0 && joined(branch, at - 1)) {
      return;
    }
    if (at + 1 < branch.size) {
      joined(branch, at);
    }
  }

  private boolean joined(Branch branch, int left) {
    Node a = branch.children[left];
    Node b = branch.children[left + 1];
    Node both;
    if (a instanceof Leaf leafA && b instanceof Leaf leafB) {
      both = leafA.fitsWith(leafB) ? leafA.join(leafB, batch, layouts) : null;
      long apart = leafA.heapBytes() + leafB.heapBytes() + Branch.longBoundBytes(branch.bounds[left + 1]);
      leafBytes += both == null ? 0 : both.heapBytes() - apart;
    } else if (a instanceof Branch branchA && b instanceof Branch branchB) {
      boolean fits = a.size() + b.size() <= Branch.WIDTH_LOADED;
      both = fits ? branchA.join(branchB, branch.bounds[left + 1], batch) : null;
    } else {
      throw Invariant.unreachable("siblings of different height");
    }
    if (both == null) {
      return false;
    }
    branch.set(left, both, branch.liveAt(left) + branch.liveAt(left + 1));
    branch.remove(left + 1);
    return true;
  }

  @Override
  public long heapBytes() {
    return leafBytes;
  }

  /// Bytes on the heap with all branches, as a compressed-pointer JVM lays them out. Walks the whole tree.
  long treeBytes() {
    return root == null ? 0 : root.heapBytes();
  }

  /// Walks the whole tree: order, bounds, counts. For tests and the simulator.
  public void checkInvariants() {
    IndexView now = peek();
    now.checkInvariants();
    int count = 0;
    IndexView.Walk walk = now.walk(KeyRange.from(dev.kvorum.env.Bytes.EMPTY));
    while (walk.next()) {
      count++;
    }
    Invariant.check(count == keyCount, "key count is wrong");
    Invariant.check(leafBytes == (root == null ? 0 : root.leafBytes()), "the leaves' bytes are counted wrong");
  }
}
