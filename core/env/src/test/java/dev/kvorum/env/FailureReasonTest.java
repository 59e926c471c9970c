package dev.kvorum.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;

class FailureReasonTest {
  @Test
  void aFileIsNamedWithWhatIsWrongWithIt() {
    assertThat(FailureReason.sentence(new AccessDeniedException("/d/db"))).isEqualTo("/d/db: permission denied");
    assertThat(FailureReason.sentence(new FileSystemException("/d/db", null, "Read-only file system")))
        .isEqualTo("/d/db: read-only file system");
    assertThat(FailureReason.sentence(new IOException("listen tcp: in use"))).isEqualTo("listen tcp: in use");
  }
}
