package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.testing.ApiFile;
import dev.kvorum.testing.Signatures;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

class PublicApiTest {
  @Test
  void noChangeBreaksACaller() throws Exception {
    SortedSet<String> signatures = Signatures.ofPackage(Etcd.class);
    signatures.addAll(Signatures.of(EtcdError.class, GrpcCode.class));
    ApiFile.of("client").check(signatures);
  }
}
