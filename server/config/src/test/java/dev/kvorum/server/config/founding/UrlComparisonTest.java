package dev.kvorum.server.config.founding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.server.config.GoUrl;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class UrlComparisonTest {
  private final AtomicInteger lookups = new AtomicInteger();

  /// Hosts `m<n>` have the address `10.0.0.<n>`, once `late` lookups have failed.
  private UrlComparison comparison(int late, long patienceNanos) {
    return new UrlComparison(
        host -> {
          if (lookups.incrementAndGet() <= late) {
            throw new UnknownHostException(host);
          }
          return InetAddress.ofLiteral(host.replaceFirst("^m", "10.0.0."));
        },
        1,
        patienceNanos);
  }

  private static List<GoUrl> urls(String commaList) throws Exception {
    return GoUrl.parseList(commaList);
  }

  @Test
  void aNameLeadsWhereItsAddressLeads() throws Exception {
    UrlComparison comparison = comparison(0, 0);
    assertThat(comparison.difference(urls("http://m1:1,http://m2:2"), urls("http://10.0.0.2:2,http://10.0.0.1:1")))
        .isNull();
    assertThat(comparison.difference(urls("http://m1:1"), urls("http://m2:1")))
        .isEqualTo("resolved urls: \"http://10.0.0.1:1\" != \"http://10.0.0.2:1\"");
  }

  @Test
  void equalTextsNeedNoLookup() throws Exception {
    assertThat(comparison(0, 0).difference(urls("http://m1:1,http://m2:2"), urls("http://m2:2,http://m1:1"))).isNull();
    assertThat(lookups).hasValue(0);
  }

  @Test
  void aNameMayBecomeKnownLate() throws Exception {
    assertThat(comparison(3, TimeUnit.MINUTES.toNanos(1)).difference(urls("http://m1:1"), urls("http://10.0.0.1:1")))
        .isNull();
  }

  @Test
  void aNameThatStaysUnknownIsNamed() throws Exception {
    assertThat(comparison(Integer.MAX_VALUE, 0).difference(urls("http://m1:1"), urls("http://10.0.0.1:1")))
        .isEqualTo("failed to resolve \"http://m1:1\" (lookup m1: no such host)");
  }

  @Test
  void localhostIsNoAddress() throws Exception {
    assertThat(comparison(0, 0).difference(urls("http://localhost:1"), urls("http://127.0.0.1:1"))).isNotNull();
  }

  @Test
  void moreUrlsAreOthers() throws Exception {
    assertThat(comparison(0, 0).difference(urls("http://m1:1"), urls("http://m1:1,http://m1:2")))
        .isEqualTo("len([\"http://m1:1\"]) != len([\"http://m1:1\" \"http://m1:2\"])");
  }
}
