package dev.kvorum.state.keys;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The keys of a tree in order. It lets go of each leaf that it has passed, so that a merge needs no second copy.
final class LeafDrain implements KeyIndexLoader.Source {
  private final ArrayDeque<Leaf> leaves = new ArrayDeque<>();
  private int row = -1;

  LeafDrain(@Nullable Node root) {
    gather(root);
  }

  private void gather(@Nullable Node node) {
    if (node instanceof Leaf leaf) {
      leaves.add(leaf);
    } else if (node instanceof Branch branch) {
      for (int i = 0; i < branch.size; i++) {
        gather(branch.children[i]);
      }
    }
  }

  @Override
  public boolean next() {
    if (!leaves.isEmpty() && ++row == leaves.getFirst().size()) {
      leaves.removeFirst();
      row = 0;
    }
    return !leaves.isEmpty();
  }

  @Override
  public byte[] key() {
    return leaves.getFirst().key(row);
  }

  @Override
  public KeyEntry entry() {
    return leaves.getFirst().entry(row);
  }
}
