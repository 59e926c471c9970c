package dev.kvorum.env;

import static org.assertj.core.api.Assertions.assertThat;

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
}
