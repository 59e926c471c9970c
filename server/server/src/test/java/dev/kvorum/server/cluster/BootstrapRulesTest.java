package dev.kvorum.server.cluster;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.server.TestServer;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.founding.UrlComparison;
import java.io.IOException;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BootstrapRulesTest {
  private static void check(String... words) throws IOException {
    ServerConfig config = TestServer.parse(words);
    UrlComparison urls = new UrlComparison(InetAddress::ofLiteral, 1, 0);
    new BootstrapRules(config, config.bootstrap().cluster(), urls).requireFounding();
  }

  @Test
  void theDefaultsFitTogether() {
    assertThatCode(() -> check()).doesNotThrowAnyException();
    assertThatCode(() -> check("--name=x", "--initial-advertise-peer-urls=http://127.0.0.1:7"))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --initial-cluster=a=http://127.0.0.1:1 | couldn't find local name "default" in the initial cluster configuration
          --initial-cluster=                     | couldn't find local name "default" in the initial cluster configuration
          --name=                                | couldn't find local name "" in the initial cluster configuration
          --initial-cluster=default=http://localhost:2380,b=http://localhost:2380 | \
          initial cluster b=http://localhost:2380,default=http://localhost:2380 has duplicate url
          --initial-cluster=default=http://127.0.0.1:2380 | \
          --initial-cluster has default=http://127.0.0.1:2380 but missing from \
          --initial-advertise-peer-urls=http://localhost:2380 \
          (resolved urls: "http://localhost:2380" != "http://127.0.0.1:2380")
          --initial-cluster=default=http://localhost:2380,default=http://localhost:2381 | \
          --initial-cluster has default=http://localhost:2381 but missing from \
          --initial-advertise-peer-urls=http://localhost:2380 \
          (len(["http://localhost:2380"]) != len(["http://localhost:2380" "http://localhost:2381"]))
          --max-learners=-5                      | membership: too many learner members in cluster
          """)
  void whatDoesNotFitIsRefusedInEtcdsWords(String word, String message) {
    assertThatThrownBy(() -> check(word)).hasMessage(message);
  }
}
