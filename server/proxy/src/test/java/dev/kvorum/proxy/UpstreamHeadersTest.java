package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpstreamHeadersTest {
  @ParameterizedTest
  @CsvSource({"401, UNAUTHENTICATED", "403, PERMISSION_DENIED", "404, UNIMPLEMENTED", "503, UNAVAILABLE"})
  void theHttpStatusOfALoadBalancerGetsGrpcsCode(String http, Status.Code expected) {
    assertThat(UpstreamHeaders.status(new DefaultHttp2Headers().status(http)).getCode()).isEqualTo(expected);
  }
}
