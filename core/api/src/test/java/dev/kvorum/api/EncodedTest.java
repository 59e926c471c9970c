package dev.kvorum.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class EncodedTest {
  @Test
  void everySliceHasTheBytesOfItsRange() {
    byte[][] arrays = {{9, 0, 1, 2}, {9}, {3}, {4, 5, 6, 9}};
    Encoded whole = new Encoded(arrays, new int[] {1, 0, 0, 0}, new int[] {3, 0, 1, 3}, 7);

    for (int from = 0; from <= whole.size(); from++) {
      for (int to = from; to <= whole.size(); to++) {
        assertThat(whole.slice(from, to - from).toByteArray())
            .isEqualTo(Arrays.copyOfRange(whole.toByteArray(), from, to));
      }
    }
  }
}
