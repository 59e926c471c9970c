package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.embed.Kvorum;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MirrorTest {
  private static final int KEYS = 2_500;

  @Test
  void moreKeysThanOnePageHoldsAreCopiedAsTheyStoodTogether() throws Exception {
    try (Etcdctl tool = new Etcdctl(Kvorum.start());
        Etcd etcd = Etcd.connect(tool.endpoint())) {
      for (int i = 0; i < KEYS; i += 100) {
        List<Operation<?>> puts = new ArrayList<>();
        for (int j = i; j < i + 100; j++) {
          puts.add(Put.of("from/" + j, "value " + j));
        }
        etcd.keys().run(new Txn(List.of(), puts, List.of()));
      }
      long newest = etcd.keys().get(KeyRange.of("none")).revision();
      Mirror mirror = new Mirror(etcd, etcd, Bytes.of("from/"), Bytes.of(""), 7);
      assertThat(mirror.copyPresent()).isEqualTo(newest);
      assertThat(mirror.copied()).isEqualTo(KEYS);
      GetResult copies = etcd.keys().get(KeyRange.between("0", "a"));
      assertThat(copies.keyValues()).hasSize(KEYS);
      for (KeyValue copy : copies.keyValues()) {
        assertThat(copy.text()).isEqualTo("value " + copy.key().text());
      }
    }
  }
}
