package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyValue;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An immutable AVL tree of keys; null is the empty tree. A change copies one path and shares all other nodes. So it
/// takes logarithmic time, and so does finding it again with [TreeCursor#differences].
final class KeyTree {
  final @Nullable KeyTree left;
  final KeyValue entry;
  final @Nullable KeyTree right;
  private final int height;
  private final int size;

  KeyTree(@Nullable KeyTree left, KeyValue entry, @Nullable KeyTree right) {
    this.left = left;
    this.entry = entry;
    this.right = right;
    this.height = 1 + Math.max(height(left), height(right));
    this.size = 1 + size(left) + size(right);
  }

  static @Nullable KeyTree of(List<KeyValue> sorted) {
    if (sorted.isEmpty()) {
      return null;
    }
    int middle = sorted.size() / 2;
    return new KeyTree(
        of(sorted.subList(0, middle)), sorted.get(middle), of(sorted.subList(middle + 1, sorted.size())));
  }

  static int height(@Nullable KeyTree tree) {
    return tree == null ? 0 : tree.height;
  }

  static int size(@Nullable KeyTree tree) {
    return tree == null ? 0 : tree.size;
  }

  static @Nullable KeyValue get(@Nullable KeyTree tree, Bytes key) {
    if (tree == null) {
      return null;
    }
    int order = key.compareTo(tree.entry.key());
    return order == 0 ? tree.entry : get(order < 0 ? tree.left : tree.right, key);
  }

  static KeyTree put(@Nullable KeyTree tree, KeyValue entry) {
    if (tree == null) {
      return new KeyTree(null, entry, null);
    }
    int order = entry.key().compareTo(tree.entry.key());
    if (order == 0) {
      return new KeyTree(tree.left, entry, tree.right);
    }
    return order < 0
        ? balanced(put(tree.left, entry), tree.entry, tree.right)
        : balanced(tree.left, tree.entry, put(tree.right, entry));
  }

  static @Nullable KeyTree remove(@Nullable KeyTree tree, Bytes key) {
    if (tree == null) {
      return null;
    }
    int order = key.compareTo(tree.entry.key());
    if (order != 0) {
      return order < 0
          ? balanced(remove(tree.left, key), tree.entry, tree.right)
          : balanced(tree.left, tree.entry, remove(tree.right, key));
    }
    KeyTree successor = tree.right;
    if (successor == null) {
      return tree.left;
    }
    while (successor.left != null) {
      successor = successor.left;
    }
    return balanced(tree.left, successor.entry, remove(tree.right, successor.entry.key()));
  }

  /// Joins two trees whose heights differ by at most two.
  private static KeyTree balanced(@Nullable KeyTree left, KeyValue entry, @Nullable KeyTree right) {
    if (left != null && left.height > height(right) + 1) {
      KeyTree top = height(left.right) > height(left.left) ? left.rotatedLeft() : left;
      return new KeyTree(top, entry, right).rotatedRight();
    }
    if (right != null && right.height > height(left) + 1) {
      KeyTree top = height(right.left) > height(right.right) ? right.rotatedRight() : right;
      return new KeyTree(left, entry, top).rotatedLeft();
    }
    return new KeyTree(left, entry, right);
  }

  private KeyTree rotatedLeft() {
    KeyTree top = Objects.requireNonNull(right);
    return new KeyTree(new KeyTree(left, entry, top.left), top.entry, top.right);
  }

  private KeyTree rotatedRight() {
    KeyTree top = Objects.requireNonNull(left);
    return new KeyTree(top.left, top.entry, new KeyTree(top.right, entry, right));
  }
}
