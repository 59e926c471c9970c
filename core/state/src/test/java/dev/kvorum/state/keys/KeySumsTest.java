package dev.kvorum.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeySumsTest {
  /// A large deletion publishes the index before it has ended.
  @Test
  void anUnfinishedTransactionDoesNotCount(@TempDir Path directory) throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      rig.put("a", "123");
      KvTxn txn = rig.store.begin();
      txn.deleteRange(KeyRange.all());
      txn.put(Bytes.utf8("b"), Bytes.EMPTY, 0);
      rig.store.publishBefore(txn);

      try (KvView view = rig.store.view()) {
        assertThat(view.sums(KeyRange.all())).isEqualTo(new KeySums(1, 4, 0));
        assertThat(KeyChange.list(view, Bytes.utf8("a"), 99, 9))
            .containsExactly(new KeyChange(2, true, false, 3, 0));
      }
      txn.end();
      rig.store.publish();
      try (KvView view = rig.store.view()) {
        assertThat(view.sums(KeyRange.all())).isEqualTo(new KeySums(1, 1, 5));
      }
    }
  }
}
