package dev.kvorum.recipefaults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.recipefaults.workload.Workload;
import dev.kvorum.sim.mutant.Mutant;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecipeMutantsTest {
  private final Path root = Repository.root();

  @Test
  void everyMutantAppliesToTheSources() throws IOException {
    for (Mutant mutant : RecipeMutants.read(root)) {
      for (Map.Entry<String, String> file : mutant.plant(root).entrySet()) {
        assertThat(file.getValue()).isNotEqualToIgnoringWhitespace(Files.readString(root.resolve(file.getKey())));
      }
    }
  }

  @Test
  void everyJudgeHasAMutant() throws IOException {
    assertThat(RecipeMutants.read(root).stream().map(RecipeMutants::rule).map(RecipeMutants::recipe))
        .containsAll(Workload.RECIPES);
  }
}
