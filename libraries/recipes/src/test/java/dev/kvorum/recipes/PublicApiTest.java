package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.ApiFile;
import dev.kvorum.testing.Signatures;
import org.junit.jupiter.api.Test;

class PublicApiTest {
  @Test
  void noChangeBreaksACaller() throws Exception {
    ApiFile.of("recipes").check(Signatures.ofPackage(Mutex.class));
  }

  @Test
  void noSignatureNamesAnInternalType() throws Exception {
    assertThat(
            ApiFile.linesWithOtherTypes(Signatures.ofPackage(Mutex.class), "dev.kvorum.recipes", "dev.kvorum.client"))
        .isEmpty();
  }
}
