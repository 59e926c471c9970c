package dev.kvorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The pages of guarantees and of etcd's bugs claim only what a test shows. In their tables, all code in the last
/// column is the name of a test that exists.
class LedgerTest {
  private static final String GUARANTEES = "docs/guarantees.md";
  private static final String BUGS = "docs/BUGS.md";
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  private final NamedTests tests = new NamedTests();

  @ParameterizedTest
  @ValueSource(strings = {GUARANTEES, BUGS})
  void everyTestThatIsNamedExists(String page) throws IOException {
    assertThat(rows(page).stream().flatMap(row -> names(row).stream()).filter(name -> !tests.exists(name))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {GUARANTEES, BUGS})
  void everyRowNamesATestOrSaysWhyThereIsNone(String page) throws IOException {
    for (List<String> row : rows(page)) {
      assertThat(row).hasSize(page.equals(BUGS) ? 3 : 2);
      boolean cannotApply = page.equals(BUGS) && row.getLast().startsWith("cannot apply: ");
      assertThat(cannotApply || !names(row).isEmpty()).as("%s", row).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {GUARANTEES, BUGS})
  void everyRowHasItsOwnSubject(String page) throws IOException {
    assertThat(rows(page).stream().map(List::getFirst)).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({
    "server/LedgerTest, server/LedgeTest",
    "server/LedgerTest, server/dgerTest",
    "server/LedgerTest, member/LedgerTest",
    "server/LedgerTest, servers/LedgerTest",
    "server/LedgerTest, LedgerTest",
    "server/LedgerTest, server/NamedTests",
    "server/LedgerTest.aWrongNameIsNoticed, server/LedgerTest.aWrongName",
    "member/WatchGuaranteesTest.ordered, member/WatchGuaranteesTest.play",
    "interop/go/kill.TestNothingAcknowledgedIsLostByKills, interop/go/kill.TestNothing",
    "interop/go/kill.TestNothingAcknowledgedIsLostByKills, interop/go/ctl.TestNothingAcknowledgedIsLostByKills",
    "sim: linearizable, sim: serializable",
    "sim: watch is ordered, sim: watch is sorted",
    "bin/trial backup-s3, bin/trial s3",
    "bin/trial kills, bin/trials kills",
    "bin/mutants vote-twice, bin/mutants vote",
    "bin/recipe-faults mutex, bin/recipe-faults lock"
  })
  void aWrongNameIsNoticed(String right, String wrong) {
    assertThat(tests.exists(right)).isTrue();
    assertThat(tests.exists(wrong)).isFalse();
  }

  /// The cells of each row of the page's tables, without the headings.
  private static List<List<String>> rows(String page) throws IOException {
    List<List<String>> rows =
        Files.readAllLines(Repository.root().resolve(page)).stream()
            .filter(line -> line.startsWith("| ") && !line.endsWith("| tests |"))
            .map(line -> List.of(line.substring(2).split(" \\| | \\|$")))
            .toList();
    assertThat(rows).isNotEmpty();
    return rows;
  }

  private static List<String> names(List<String> row) {
    return CODE.matcher(row.getLast()).results().map(code -> code.group(1)).toList();
  }
}
