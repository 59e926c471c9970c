package dev.kvorum.bench.everyday;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.bench.CommandLines;
import dev.kvorum.bench.everyday.Steady.Setup;
import dev.kvorum.bench.load.GoClient;
import dev.kvorum.bench.measure.ControlGroup;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SteadyTest {
  private static Steady parse(String line) {
    return CommandLines.parse(Steady.class, line);
  }

  @Test
  void theRowsAreAllCombinationsOfSizeTransportAndRate() {
    assertThat(parse("steady").setups()).hasSize(12).doesNotHaveDuplicates();
    assertThat(parse("steady --members 3 --transport tls --rate 100,1000").setups())
        .containsExactly(new Setup(3, true, 100, "put"), new Setup(3, true, 1000, "put"));
    assertThat(parse("steady --members 3 --transport tls --rate 20 --request get,progress").setups())
        .containsExactly(new Setup(3, true, 20, "get"), new Setup(3, true, 20, "progress"));
  }

  @Test
  void aPartThatIsNotChosenTakesNoTime() {
    assertThat(parse("steady --parts cold"))
        .extracting("idleSeconds", "warmupSeconds", "warmSeconds", "pauseSeconds")
        .containsExactly(0, 0, 0, 0);
    assertThat(parse("steady --parts rolling --pause 2"))
        .extracting("idleSeconds", "warmupSeconds", "warmSeconds", "pauseSeconds")
        .containsExactly(0, 25, 0, 2);
    assertThat(parse("steady --parts warm --warmup 20 --seconds 15"))
        .extracting("idleSeconds", "warmupSeconds", "warmSeconds", "pauseSeconds")
        .containsExactly(0, 20, 15, 0);
  }

  @Test
  void theDefaultIsEverydayRatesWithoutAQuota() {
    Steady options = parse("steady --members 3 --transport plain");
    assertThat(options.setups()).extracting(Setup::rate).containsExactly(20, 200, 1000);
    assertThat(options.cpus()).isZero();
  }

  @Test
  void aQuotaIsAShareOfEach100Milliseconds() {
    double cpus = parse("steady --cpus 0.25").cpus();
    assertThat(ControlGroup.cpuQuota(cpus, true)).isEqualTo(Map.of("cpu.max", "25000 100000"));
    assertThat(ControlGroup.cpuQuota(cpus, false))
        .isEqualTo(Map.of("cpu.cfs_quota_us", "25000", "cpu.cfs_period_us", "100000"));
  }

  @Test
  void theCrowdConnectsOverTlsToOneBusyMember() {
    Steady options = parse("crowd");
    assertThat(options.setups()).containsExactly(new Setup(1, true, 5000, "put"));
    assertThat(options.crowdClients()).isEqualTo(100);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "steady --rate 100,0",
        "steady --rate 100,",
        "steady --transport ssl",
        "steady --request list",
        "steady --parts hot",
        "steady --parts cold --seconds 3",
        "steady --clients 5",
        "steady --cpus 0",
        "steady --cpus 250m",
        "crowd --parts warm"
      })
  void invalidOptionsAreRefused(String line) {
    assertThatThrownBy(() -> parse(line)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void theAnswersOfTheGoClientAreParsed() {
    assertThat(GoClient.Puts.parse("1000\t0\t1.500\t14.000\t20.250\t"))
        .isEqualTo(new GoClient.Puts(1000, 0, 1.5, 14, 20.25, ""));
    assertThat(GoClient.Puts.parse("2\t2\tNaN\tNaN\tNaN\tno\tleader"))
        .isEqualTo(new GoClient.Puts(2, 2, Double.NaN, Double.NaN, Double.NaN, "no\tleader"));
    assertThat(GoClient.Crowd.parse("40\t9500.000\tEOF")).isEqualTo(new GoClient.Crowd(40, 9500, "EOF"));
  }
}
