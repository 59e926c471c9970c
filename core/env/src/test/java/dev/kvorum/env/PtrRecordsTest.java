package dev.kvorum.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PtrRecordsTest {
  @ParameterizedTest
  @CsvSource({
    "10.0.0.200, 200.0.0.10.in-addr.arpa.",
    "fd00::1a, a.1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.d.f.ip6.arpa."
  })
  void everyNameOfAnAddressIsReturned(String address, String question) throws Exception {
    try (NameServer server = new NameServer()) {
      FutureTask<List<String>> names =
          new FutureTask<>(() -> PtrRecords.find(server.url(), InetAddress.ofLiteral(address).getAddress()));
      Thread.ofPlatform().daemon().start(names);

      assertThat(server.answer(List.of(new byte[] {1, 'a', 0}, new byte[] {1, 'b', 0}))).isEqualTo(question);
      assertThat(names.get(30, TimeUnit.SECONDS)).containsExactlyInAnyOrder("a", "b");
    }
  }
}
