package dev.kvorum.grpc;

import dev.kvorum.testing.ApiFile;
import dev.kvorum.testing.Signatures;
import org.junit.jupiter.api.Test;

class PublicApiTest {
  @Test
  void noChangeBreaksACaller() throws Exception {
    ApiFile.of("grpc-resolver").check(Signatures.ofPackage(EtcdNameResolverProvider.class));
  }
}
