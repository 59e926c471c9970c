package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchLossTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a lost member         | UNAVAILABLE        | lost                          | confirmed leader answered | true
          no member yet         | UNAVAILABLE        | refused                       | new                       | true
          no member for a leader| UNAVAILABLE        | refused                       | confirmed leader          | false
          no leader             | UNAVAILABLE        | etcdserver: no leader         | confirmed leader answered | false
          a busy member         | RESOURCE_EXHAUSTED | etcdserver: too many requests | confirmed                 | true
          a large shared event  | RESOURCE_EXHAUSTED | larger than max               | confirmed shared answered | true
          a large own event     | RESOURCE_EXHAUSTED | larger than max               | confirmed answered        | false
          one watch too many    | UNAVAILABLE        | no memory for another watcher | new shared answered       | false
          the watches beside it | UNAVAILABLE        | no memory for another watcher | confirmed shared answered | true
          an expired token      | UNAUTHENTICATED    | invalid auth token            | confirmed                 | false
          """)
  void theProxyResumesAWatchIfThatCanHelp(String name, Status.Code code, String text, String facts, boolean resumes) {
    Status status = code.toStatus().withDescription(text);
    WatchLoss loss =
        new WatchLoss(status, facts.contains("shared"), facts.contains("leader"), facts.contains("answered"));

    assertThat(loss.resumes(facts.contains("confirmed"))).as(name).isEqualTo(resumes);
  }
}
