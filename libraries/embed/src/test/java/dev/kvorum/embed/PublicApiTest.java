package dev.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.ApiFile;
import dev.kvorum.testing.Signatures;
import org.junit.jupiter.api.Test;

class PublicApiTest {
  @Test
  void noChangeBreaksACaller() throws Exception {
    ApiFile.of("embed").check(Signatures.ofPackage(Kvorum.class));
  }

  @Test
  void noSignatureNamesALibraryOrAnInternalType() throws Exception {
    assertThat(ApiFile.linesWithOtherTypes(Signatures.ofPackage(Kvorum.class), "dev.kvorum.embed", "dev.kvorum.client"))
        .isEmpty();
  }
}
