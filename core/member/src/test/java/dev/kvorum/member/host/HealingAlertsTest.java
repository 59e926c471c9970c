package dev.kvorum.member.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HealingAlertsTest {
  private static final Pattern STEPS = Pattern.compile("step=~?\"([^\"]+)\"");

  @Test
  void everyStepHasAnAlertAndEveryAlertHasATestCase() throws IOException {
    List<String> steps = Stream.of(HealingStep.values()).map(HealingStep::label).toList();
    assertThat(stepsIn("dist/share/alerts.yml")).hasSameElementsAs(steps);
    assertThat(stepsIn("interop/go/monitoring/testdata/healing.yml")).hasSameElementsAs(steps);
  }

  private static List<String> stepsIn(String file) throws IOException {
    String text = Files.readString(Path.of("../..", file));
    return STEPS.matcher(text).results().flatMap(match -> Stream.of(match.group(1).split("\\|"))).toList();
  }
}
