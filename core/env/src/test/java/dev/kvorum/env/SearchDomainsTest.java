package dev.kvorum.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchDomainsTest {
  @ParameterizedTest
  @CsvSource({
    "search x y., host, a.b, a.b a.b.x a.b.y",
    "search x y|options rotate ndots:5, host, a.b, a.b.x a.b.y a.b",
    "search x, host, a.b., a.b",
    "search x|domain y|# search z, host, a.b, a.b a.b.y",
    "search ., host.z, a.b, a.b",
    "nameserver 127.0.0.1, host.z, a.b, a.b a.b.z"
  })
  void namesAreTriedInGosOrder(String lines, String hostName, String name, String candidates) {
    assertThat(SearchDomains.parse(lines.replace('|', '\n'), hostName).candidates(name))
        .containsExactly(candidates.split(" ", -1));
  }

  @Test
  void anSrvLookupTriesEachNameUntilOneHasRecords() throws Exception {
    SearchDomains search = SearchDomains.parse("search x y z", "host");
    try (NameServer server = new NameServer()) {
      FutureTask<List<String>> places = new FutureTask<>(() -> SrvRecords.find(server.url(), "a.b", search));
      Thread.ofPlatform().daemon().start(places);

      assertThat(server.answer(List.of())).isEqualTo("a.b.");
      assertThat(server.answer(List.of())).isEqualTo("a.b.x.");
      byte[] hostAndPort = {0, 0, 0, 0, 0, 80, 1, 'm', 0};
      assertThat(server.answer(List.of(hostAndPort))).isEqualTo("a.b.y.");
      assertThat(places.get(30, TimeUnit.SECONDS)).containsExactly("m:80");
    }
  }
}
