package dev.kvorum.state.backend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.SeededTest;
import java.util.Random;
import java.util.zip.CRC32C;

class CrcChainTest {
  private final Random random;

  CrcChainTest(long seed) {
    random = new Random(seed);
  }

  @SeededTest
  void partsGivenByTheirCrcsCountLikeTheirBytes() {
    CRC32C whole = new CRC32C();
    CrcChain chain = new CrcChain();
    for (int i = 0; i < 500; i++) {
      byte[] part = new byte[random.nextInt(1 << random.nextInt(18))];
      random.nextBytes(part);
      whole.update(part);
      if (random.nextBoolean()) {
        chain.add(part, part.length);
      } else {
        CRC32C alone = new CRC32C();
        alone.update(part);
        chain.add((int) alone.getValue(), part.length);
      }
      assertThat(chain.value()).isEqualTo((int) whole.getValue());
    }
  }
}
