package dev.kvorum.bolt;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Invariant;
import java.io.IOException;
import java.util.Map;

/// Second step of a commit: cuts the changed nodes into pages and writes them to free places, children before parents,
/// nested buckets before those that hold them.
///
/// Source: bbolt `node.go` and `bucket.go`, `spill`.
final class Spill {
  /// Elements that are never divided ([Node#pieceEnd]).
  private static final int WRITTEN_TOGETHER_MIN = 4;

  private final WriteTx tx;
  private final PageWriter out;
  private final int pageSize;

  Spill(WriteTx tx, PageWriter out) {
    this.tx = tx;
    this.out = out;
    this.pageSize = tx.bolt().pageSize();
  }

  /// @return the page id of the root bucket's root
  long run(Bucket root) throws IOException {
    spillChildren(root);
    return root.rootNode == null ? root.rootId : spillRoot(root, root.rootNode);
  }

  private void spillChildren(Bucket bucket) throws IOException {
    for (Map.Entry<Bytes, Bucket> entry : bucket.children.entrySet()) {
      Bucket child = entry.getValue();
      spillChildren(child);
      if (child.changed) {
        bucket.putEntry(entry.getKey(), spillBucket(child));
      }
    }
  }

  /// Writes a nested bucket. @return its entry
  private byte[] spillBucket(Bucket bucket) throws IOException {
    Node root = bucket.rootNode;
    if (root == null) {
      return Bucket.entry(bucket.rootId, bucket.sequence());
    }
    if (root instanceof LeafNode leaf && bucket.appended == null && fitsInline(leaf)) {
      free(leaf);
      return Bucket.inlineEntry(bucket);
    }
    return Bucket.entry(spillRoot(bucket, root), bucket.sequence());
  }

  private boolean fitsInline(LeafNode leaf) {
    if (leaf.size > pageSize / 4) {
      return false;
    }
    for (int i = 0; i < leaf.count; i++) {
      if (leaf.flags(i) == Page.BUCKET) {
        return false;
      }
    }
    return true;
  }

  private long spillRoot(Bucket bucket, Node root) throws IOException {
    BranchNode above = new BranchNode();
    spill(root, bucket, true, above);
    if (above.count == 0) {
      long id = tx.allocate(1);
      out.writeNode(new LeafNode(), tx.pages(), 0, 0, id, 1);
      return id;
    }
    while (above.count > 1) {
      BranchNode next = new BranchNode();
      writePieces(above, bucket.fillPercent, next);
      above = next;
    }
    return above.childId(0);
  }

  /// Writes `node` and all changed below it, and appends the pages it became to `above`.
  ///
  /// @param isLast whether the bucket's last key is below it
  private void spill(Node node, Bucket bucket, boolean isLast, BranchNode above) throws IOException {
    free(node);
    switch (node) {
      case BranchNode branch -> writePieces(spillBelow(branch, bucket, isLast), bucket.fillPercent, above);
      case LeafNode leaf when isLast && bucket.appended != null -> writeAppended(leaf, bucket.appended, bucket, above);
      case LeafNode leaf -> writePieces(leaf, bucket.fillPercent, above);
    }
  }

  /// @return what becomes of the branch
  private BranchNode spillBelow(BranchNode branch, Bucket bucket, boolean isLast) throws IOException {
    BranchNode rebuilt = new BranchNode(branch.count + 8, branch.dataEnd + 64);
    for (int i = 0; i < branch.count; i++) {
      boolean last = isLast && i == branch.count - 1;
      Node child = last && bucket.appended != null ? branch.child(i, tx.pages()) : branch.childNode(i);
      if (child == null) {
        rebuilt.append(branch.data, branch.keyAt(i), branch.keyLength(i), branch.childId(i));
      } else {
        spill(child, bucket, last, rebuilt);
      }
    }
    return rebuilt;
  }

  /// Writes the last leaf and what is appended to it. Whenever some pages have come together, all but the last go out.
  /// Two nodes take turns, and long values are not copied into them, so that a commit needs little new memory.
  private void writeAppended(LeafNode last, Bucket.Pairs pairs, Bucket bucket, BranchNode above) throws IOException {
    LeafNode gathered = last;
    LeafNode rest = new LeafNode(0, 0);
    while (pairs.next()) {
      byte[] key = pairs.key();
      Invariant.check(
          gathered.count == 0 || gathered.compareKey(gathered.count - 1, key) < 0, "appended keys do not ascend");
      byte[] value = pairs.value();
      if (value.length < Node.MAPPED_BYTES_MIN) {
        gathered.append(key, value, 0);
      } else {
        gathered.appendBorrowed(key, 0, key.length, value);
      }
      if (gathered.size > (long) Bucket.LEAF_PAGES_MAX * pageSize && gathered.count > WRITTEN_TOGETHER_MIN) {
        LeafNode written = gathered;
        written.moveTo(rest, bucket.lastPieceOf(written));
        writePieces(written, bucket.fillPercent, above);
        written.clear();
        gathered = rest;
        rest = written;
      }
    }
    writePieces(gathered, bucket.fillPercent, above);
  }

  private void writePieces(Node node, double fillPercent, BranchNode above) throws IOException {
    int from = 0;
    long rest = node.size;
    while (from < node.count) {
      int to = node.pieceEnd(from, rest, pageSize, fillPercent);
      long bytes = Page.HEADER_BYTES;
      for (int i = from; i < to; i++) {
        bytes += node.elementBytes(i);
      }
      int span = (int) ((bytes + pageSize - 1) / pageSize);
      long id = tx.allocate(span);
      out.writeNode(node, tx.pages(), from, to, id, span);
      above.append(node.data, node.keyAt(from), node.keyLength(from), id);
      rest -= bytes - Page.HEADER_BYTES;
      from = to;
    }
  }

  private void free(Node node) {
    if (node.pageId != 0) {
      tx.free(node.pageId, node.pageSpan);
    }
  }
}
