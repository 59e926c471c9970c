package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.cli.ToolException;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryPointTest {
  /// 15:00 in Berlin, on the day after the clocks were put forward.
  private static final Instant NOW = Instant.parse("2026-03-30T13:00:00Z");

  private static Instant parse(String text) throws ToolException {
    ZoneId zone = ZoneId.of("Europe/Berlin");
    return Instant.ofEpochMilli(new HistoryPoint.Time("to", text).millis(NOW.toEpochMilli(), zone));
  }

  @ParameterizedTest
  @CsvSource({
    "14:30, 2026-03-30T12:30:00Z",
    "9:05:07, 2026-03-30T07:05:07Z",
    "15:01, 2026-03-29T13:01:00Z",
    "2026-03-01, 2026-02-28T23:00:00Z",
    "2026-03-01 14:30, 2026-03-01T13:30:00Z",
    "2026-03-01T14:30:05.250+08:00, 2026-03-01T06:30:05.250Z",
    "@1772375400, 2026-03-01T14:30:00Z",
    "2h, 2026-03-30T11:00:00Z",
    "-1h30m, 2026-03-30T11:30:00Z",
    "3 days ago, 2026-03-27T13:00:00Z"
  })
  void aTimeIsLocalUnlessItNamesAZone(String text, Instant expected) throws ToolException {
    assertThat(parse(text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"25:00, no such date or time", "2026-03-29 02:30, skip that time", "noon, an age such as 2h"})
  void otherTextIsRefused(String text, String reason) {
    assertThatThrownBy(() -> parse(text)).hasMessageContaining("--to must be").hasMessageContaining(reason);
  }
}
