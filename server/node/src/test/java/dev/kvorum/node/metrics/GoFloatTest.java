package dev.kvorum.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GoFloatTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0", "1, 1", "-1, -1", "0.001, 0.001", "0.0001, 0.0001", "0.00001, 1e-05", "4.7901E-5, 4.7901e-05",
    "524288, 524288", "999999, 999999", "1000000, 1e+06", "1048576, 1.048576e+06", "2147483648, 2.147483648e+09",
    "1.8446744073709552E19, 1.8446744073709552e+19", "163.84, 163.84", "0.1, 0.1", "1e100, 1e+100", "-2.5, -2.5",
    "1.79543980512E9, 1.79543980512e+09", "100000.5, 100000.5", "1234567.5, 1.2345675e+06",
  })
  void numbersAreWrittenAsGoWritesThem(double value, String text) {
    assertThat(GoFloat.format(value)).isEqualTo(text);
  }

  @Test
  void numbersThatAreNoneHaveNames() {
    assertThat(GoFloat.format(Double.NaN)).isEqualTo("NaN");
    assertThat(GoFloat.format(Double.POSITIVE_INFINITY)).isEqualTo("+Inf");
    assertThat(GoFloat.format(Double.NEGATIVE_INFINITY)).isEqualTo("-Inf");
  }
}
