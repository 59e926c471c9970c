package dev.kvorum.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.text.ParseException;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The readers of durations, sizes and times.
class TypedTextTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          168h0m0s | 168h;7d;7D;1w;7 days;1 week;P7D;P1W;6d24h;6 days, 24 hours;"7d"
          36h0m0s  | 1.5d;1d12h;1d 12h;P1DT12H;36H
          30m0s    | 30m;30min;30 Minutes;PT30M;.5h
          500ms    | 500ms;0.5s;500 MS
          0s       | 0;0d
          """)
  void aDurationIsTakenInItsUsualSpellings(String meant, String spellings) throws ParseException {
    for (String text : spellings.split(";", -1)) {
      assertThat(GoDuration.format(DurationText.parse(text + "\r\n"))).as(text).isEqualTo(meant);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          168     | has no unit
          1d12    | not a number with a unit
          hourly  | not a number with a unit
          1,5d    | not a number with a unit
          -7d     | not a number with a unit
          P       | not a number with a unit
          6M      | minutes or months
          P1M     | no fixed length
          1y      | no fixed length
          3 tage  | unknown unit "tage"
          200000d | longer than 292 years
          """)
  void aDurationIsRefusedWithTheCause(String text, String cause) {
    assertThatThrownBy(() -> DurationText.parse(text)).isInstanceOf(ParseException.class).hasMessageContaining(cause);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "65536, 65536", "64k, 65536", "64 KiB, 65536", "512Mi, 536870912", "2GB, 2147483648",
    "1.5g, 1610612736", "1T, 1099511627776", "10 bytes, 10"})
  void aSizeIsTakenInItsUsualSpellings(String text, long bytes) throws ParseException {
    assertThat(ByteSize.parse("\uFEFF" + text + "\r")).isEqualTo(bytes);
  }

  @ParameterizedTest
  @CsvSource({"1.500, no fraction", "'1,5G', not a number", "-1k, not a number", "5s, not a number",
    "9000000T, too large"})
  void aSizeIsRefusedWithTheCause(String text, String cause) {
    assertThatThrownBy(() -> ByteSize.parse(text)).isInstanceOf(ParseException.class).hasMessageContaining(cause);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-03-01T14:30:00Z", "2026-03-01t14:30z", "2026-03-01 14:30 UTC", "2026-03-01 15:30:00 +0100",
        "2026-03-01 15:30:00+01", "2026-03-01T09:30:00,000000400-05:00", "2026-03-01 15:30:00.000 +0100 CET",
        "2026-03-01 15:30 Europe/Berlin", "2026-03-01T15:30+01:00[Europe/Berlin]", "2026-03-01 9:30 UTC-5",
        "20260301T143000Z", "Sun Mar  1 14:30:00 UTC 2026", "Sun, 01 Mar 2026 15:30:00 +0100", "@1772375400",
        "Sun Mar  1 02:30:00 PM UTC 2026"
      })
  void aTimeIsTakenInItsUsualSpellings(String text) throws ParseException {
    assertThat(Instant.ofEpochMilli(TimeText.parse(text + "\n"))).isEqualTo("2026-03-01T14:30:00Z");
  }

  @ParameterizedTest
  @CsvSource({
    "2026-03-01 14:30:00,            the zone is missing",
    "2026-03-01,                     the time of day is missing",
    "2026-03-01 14:30 CST,           is not UTC",
    "2026-03-01 02:30 PM UTC,        is not UTC",
    "2026-03-01 14:30 Europe/Bonn,   is not UTC",
    "2026-02-30T14:30:00Z,           no such date",
    "Mon Feb 30 14:30:00 UTC 2026,   no such date",
    "2026-10-25 02:30 Europe/Berlin, show that time twice",
    "2026-03-29 02:30 Europe/Berlin, skip that time",
    "1772375400,                     write @",
    "@1772375400000,                 the seconds",
    "yesterday,                      the format is unknown"
  })
  void aTimeIsRefusedWithTheCause(String text, String cause) {
    assertThatThrownBy(() -> TimeText.parse(text)).isInstanceOf(ParseException.class).hasMessageContaining(cause);
  }
}
