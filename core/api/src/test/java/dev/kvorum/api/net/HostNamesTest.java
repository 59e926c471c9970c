package dev.kvorum.api.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HostNamesTest {
  @Test
  void aHostsFileGivesEveryNameOfAnAddress() throws Exception {
    HostsFile file = new HostsFile("10.0.0.1 a a.test. # b\n# 10.0.0.1 c\n\n::1 e\n 10.0.0.1\td\r\nbad f");
    InetAddress address = InetAddress.getByName("10.0.0.1");
    assertThat(file.namesOf(address)).containsExactly("a", "a.test", "d");
    assertThat(file.addressesOf("D.")).containsExactly(address);
  }

  @Test
  void addressFamiliesAlternate() {
    InetAddress[] addresses =
        Stream.of("10.0.0.1", "10.0.0.2", "::1", "::2", "::3").map(Addresses::parse).toArray(InetAddress[]::new);
    assertThat(Addresses.interleave(addresses))
        .containsExactly(addresses[0], addresses[2], addresses[1], addresses[3], addresses[4]);
  }

  @Test
  void onlyWhatGoReadsAsAnAddressIsOne() {
    assertThat(Stream.of("", "a", "1.2.3", "1.2.3.256", "01.2.3.4", "1.2.3.+4", "a:b").map(Addresses::parse))
        .containsOnlyNulls();
  }

  @Test
  void aNameHasAnotherCacheKeyInEachSecondOfAMinute() {
    assertThat(LongStream.range(-30, 30).mapToObj(second -> NameCache.spelling("etcd-0.Etcd_1", second)))
        .doesNotHaveDuplicates()
        .allMatch("etcd-0.etcd_1"::equalsIgnoreCase);
  }
}
