package dev.kvorum.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.testing.Arguments;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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
  void aTableOfLoadsIsDrawnAsLines() {
    String script = scriptOf("| 1,000 | 1.5 / 2.5 = **0.6** (0.5–0.7) | 1,200 / 40 = **30** | <!-- a; b; c -->");

    assertThat(script).contains("\"1,000\" 1.5 2.5 1200 40 1000\n", "linespoints", "'p50'", "'p99'");
  }

  @Test
  void anyOtherTableIsDrawnAsBars() {
    assertThat(scriptOf("| a list | 3 / 4,000 = **0.001** | 5 / 6 |")).contains("\"a list\" 3 4000\n", "boxxyerror");
  }

  @Test
  void aChartNeedsBothServers() {
    assertThatThrownBy(() -> scriptOf("| a list | 3 (2–4) |")).hasMessageContaining("3 (2–4)");
  }

  private static String scriptOf(String row) {
    PageText page = new PageText("![Latency](a.svg)\n\n| load | p50 | p99 |\n|---|---|---|\n" + row + "\n");
    assertThat(page.charts()).containsOnlyKeys("a.svg");
    return page.charts().values().iterator().next().script();
  }

  @Test
  void theCommandsOfThePageAreValid() throws IOException {
    String text = Files.readString(Repository.root().resolve("docs/PERFORMANCE.md")).replace("PATH_TO_ETCD", "/bin/sh");

    assertThat(new PageText(text).runs().values())
        .isNotEmpty()
        .map(run -> Stream.concat(Stream.of(Repository.root().toString()), run.stream()).toList())
        .allSatisfy(words -> assertThat(Arguments.read(words, Main::parse)).isNotNull());
  }

  @Test
  void onlyCommandsWithANameAreRuns() {
    assertThat(new PageText("bench/run put --rounds 3   # one\nbench/run page\nbench/run cold # takes a minute").runs())
        .isEqualTo(Map.of("one", List.of("put", "--rounds", "3")));
  }
}
