package dev.kvorum.server;

import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.StartRequest;
import dev.kvorum.testing.ApiFile;
import dev.kvorum.testing.Signatures;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The file lists what was released. Later additions to these types serve `embed`, and may change.
class PublicApiTest {
  @Test
  void noChangeBreaksACallerOfTheReleasedTypes() throws IOException {
    ApiFile.of("server").checkCompatible(Signatures.of(Arguments.class, StartRequest.class, EtcdServer.class));
  }
}
