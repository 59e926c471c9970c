package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

class ServerCallAdapterTest {
  @Test
  void aLackOfBuffersIsExplained() {
    Status status = ServerCallAdapter.explained(Status.UNKNOWN.withCause(new Exception(new OutOfMemoryError())));

    assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(status.getDescription()).contains("the proxy has no memory");
    assertThat(ServerCallAdapter.explained(Status.NOT_FOUND)).isSameAs(Status.NOT_FOUND);
  }
}
