package dev.kvorum.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.ApiFile;
import dev.kvorum.testing.Signatures;
import org.junit.jupiter.api.Test;

class PublicApiTest {
  @Test
  void noChangeBreaksACaller() throws Exception {
    ApiFile.of("junit").check(Signatures.ofPackage(EtcdTest.class));
  }

  @Test
  void noSignatureNamesALibraryOrAnInternalType() throws Exception {
    assertThat(
            ApiFile.linesWithOtherTypes(Signatures.ofPackage(EtcdTest.class), "dev.kvorum.junit", "dev.kvorum.client"))
        .isEmpty();
  }
}
