package dev.kvorum.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.watch.ResumingClient;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SendAwayTest {
  private static final RpcMethod WATCH = new RpcMethod("etcdserverpb.Watch/Watch", RpcMethod.Type.BIDI_STREAM);
  private static final RpcMethod RENEWALS =
      new RpcMethod("etcdserverpb.Lease/LeaseKeepAlive", RpcMethod.Type.BIDI_STREAM);

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          clientv3                    | grpc-go/1.83.2                       | 3.7 |       | GO
          clientv3 with a name        | app/1 grpc-go/1.71.1                 | 3.6 |       | GO
          an old clientv3             | grpc-go/1.38.0                       | 3.5 |       | GO_BEFORE_3_6
          a stub of grpc-go           | grpc-go/1.83.2                       |     |       |
          an unknown major version    | grpc-go/1.83.2                       | 4.0 |       |
          jetcd or etcd-java          | grpc-java-netty/1.60.0               |     |       |
          grpc-java with a promise    | grpc-java-netty/1.60.0               |     | true  | EXACT
          Kvorum's client             | kvorum                               | 3.7 |       | EXACT
          etcdctl history             | kvorum                               | 3.7 | false |
          a watch that a proxy resumes| kvorum-proxy grpc-java-netty/1.80.0  |     | true  | EXACT
          another call of the proxy   | kvorum-proxy grpc-java-netty/1.80.0  | 3.7 |       |
          Go behind an older proxy    | grpc-java-netty/1.80.0               | 3.7 |       |
          Python                      | grpc-python/1.70.0 grpc-c/45.0.0     |     |       |
          Node                        | grpc-node-js/1.12.0                  |     |       |
          the JSON gateway            |                                      |     |       |
          """)
  void clientsAreKnownByTheirHeaders(
      String name, @Nullable String agent, @Nullable String version, @Nullable String promise,
      @Nullable ResumingClient expected) {
    Map<String, @Nullable String> headers = new HashMap<>();
    headers.put("user-agent", agent);
    headers.put("client-api-version", version);
    headers.put("kvorum-resumes", promise);
    headers.put("hasleader", "true");

    assertThat(SendAway.KNOWN.clientOf(WATCH, headers::get)).isEqualTo(expected);
    assertThat(SendAway.KNOWN.clientOf(RENEWALS, headers::get)).isEqualTo(expected);
    assertThat(SendAway.NONE.clientOf(WATCH, headers::get)).isNull();
    assertThat(SendAway.ALL.clientOf(WATCH, headers::get)).isEqualTo(ResumingClient.EXACT);

    headers.put("x-forwarded-for", "10.0.0.1");
    assertThat(SendAway.KNOWN.clientOf(WATCH, headers::get)).as("behind a proxy that may hide the end").isNull();
  }
}
