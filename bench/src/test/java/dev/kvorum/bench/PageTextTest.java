package dev.kvorum.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PageTextTest {
  private static final String OUTPUT =
      """
        ours, round 1

      | figure | ours / other |
      |---|---|
      | warm: p99, ms | 1 / 2 |
      | load, s | 3 / 4 |

      | puts during | p50 ms | p99 ms |
      |---|---|---|
      | compaction | 5 / 6 | 7 / 8 |
      """;

  @Test
  void rowsKeepTheirLabelsAndGetTheNamedCells() {
    PageText page =
        new PageText(
            """
            old <!-- stamp -->
            | put | old | old | <!-- a; warm; p99, ms -->
            | $1 load | <!-- a; load, s -->
            | 压缩 | old | <!-- a; compaction; p99 ms; p50 ms -->
            | by hand | 9 |
            """);

    assertThat(page.filled(Map.of("a", OUTPUT), "new"))
        .isEqualTo(
            """
            new <!-- stamp -->
            | put | 1 / 2 | <!-- a; warm; p99, ms -->
            | $1 load | 3 / 4 | <!-- a; load, s -->
            | 压缩 | 7 / 8 | 5 / 6 | <!-- a; compaction; p99 ms; p50 ms -->
            | by hand | 9 |
            """);
  }

  @Test
  void aFigureThatWasNotMeasuredIsAnError() {
    PageText page = new PageText("| put | old | <!-- a; cold; p99, ms -->\n");

    assertThatThrownBy(() -> page.filled(Map.of("a", OUTPUT), ""))
        .hasMessage("the run a has no figure \"cold: p99, ms\"");
  }

  @Test
  void onlyCommandsWithANameAreRuns() {
    assertThat(new PageText("bench/run put --rounds 3   # one\nbench/run page\nbench/run cold # takes a minute").runs())
        .isEqualTo(Map.of("one", List.of("put", "--rounds", "3")));
  }
}
