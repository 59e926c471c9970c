package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyValue;
import dev.kvorum.testing.SeededTest;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

class KeyTreeTest {
  @SeededTest
  void aTreeAndItsDifferencesAgreeWithASortedMap(long seed) {
    Random random = new Random(seed);
    Map<Bytes, KeyValue> model = new TreeMap<>();
    KeyTree tree = null;
    for (int revision = 1; revision <= 500; revision++) {
      Snapshot before = new Snapshot(revision - 1, tree);
      Map<Bytes, KeyValue> replayed = new TreeMap<>(model);
      for (int changes = random.nextInt(12); changes > 0; changes--) {
        KeyValue entry = entry(random.nextInt(200), revision);
        if (random.nextInt(500) > revision) {
          model.put(entry.key(), entry);
          tree = KeyTree.put(tree, entry);
        } else {
          model.remove(entry.key());
          tree = KeyTree.remove(tree, entry.key());
        }
        assertThat(KeyTree.get(tree, entry.key())).isEqualTo(model.get(entry.key()));
      }
      checkBalance(tree);
      tree = random.nextInt(20) == 0 ? KeyTree.of(List.copyOf(model.values())) : tree;
      Snapshot after = new Snapshot(revision, tree);

      assertThat(before.stream().toList()).isEqualTo(List.copyOf(replayed.values()));
      assertThat(after.stream().toList()).isEqualTo(List.copyOf(model.values()));
      for (Event event : after.changesSince(before)) {
        KeyValue replaced =
            event.kind() == Event.Kind.PUT ? replayed.put(event.key(), event.keyValue()) : replayed.remove(event.key());
        assertThat(event.previous()).isEqualTo(replaced).isNotEqualTo(model.get(event.key()));
      }
      assertThat(replayed).isEqualTo(model);
    }
  }

  private static void checkBalance(@Nullable KeyTree tree) {
    if (tree != null) {
      assertThat(KeyTree.height(tree.left) - KeyTree.height(tree.right)).isBetween(-1, 1);
      checkBalance(tree.left);
      checkBalance(tree.right);
    }
  }

  private static KeyValue entry(int number, long revision) {
    return new KeyValue(Bytes.of("key-" + number), Bytes.EMPTY, 1, revision, 1, 0);
  }
}
