package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FingerprintTest {
  private static final KeyRange RANGE = KeyRange.prefix("k");
  private static final int KEYS = 2 * Fingerprint.KEYS_MAX;

  private final TreeMap<Bytes, KeyValue> store = new TreeMap<>();
  private long revision;

  private GetResult read() {
    return new GetResult(revision, store.values().stream().limit(Fingerprint.KEYS_MAX).toList(), store.size(), false);
  }

  private Event put(int number) {
    Bytes key = Bytes.of("k" + number);
    KeyValue old = store.get(key);
    revision++;
    KeyValue now =
        old == null
            ? new KeyValue(key, Bytes.EMPTY, revision, revision, 1, 0)
            : new KeyValue(key, Bytes.EMPTY, old.createRevision(), revision, old.version() + 1, 0);
    store.put(key, now);
    return new Event(Event.Kind.PUT, now, null);
  }

  private Event delete(int number) {
    Bytes key = Bytes.of("k" + number);
    store.remove(key);
    return new Event(Event.Kind.DELETE, new KeyValue(key, Bytes.EMPTY, 0, ++revision, 0, 0), null);
  }

  @Test
  void followsARangeThatGrowsBeyondItsLimitAndShrinks() {
    Fingerprint fingerprint = Fingerprint.of(RANGE, read());
    for (int i = 0; i < 2 * KEYS; i++) {
      fingerprint.apply(put(i * 7 % KEYS));
      assertThat(fingerprint.matches(read())).isTrue();
    }
    for (int i = 0; i < KEYS; i++) {
      fingerprint.apply(delete(i));
      if (i % 3 == 0) {
        fingerprint.apply(put(i));
      }
      assertThat(fingerprint.matches(read())).isTrue();
    }
    put(0);
    assertThat(fingerprint.matches(read())).isFalse();
  }
}
