package dev.kvorum.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

class ReportTest {
  private static final String PASSED = "<testcase classname='a.BTest' name='passes' time='1.5'/>";

  @TempDir Path directory;

  private Path write(String name, String tests) throws IOException {
    return Files.writeString(directory.resolve("TEST-" + name + ".xml"), "<testsuite>" + tests + "</testsuite>");
  }

  private Report report() throws IOException {
    return Report.read(directory, Instant.ofEpochSecond(1));
  }

  private List<String> lines() throws IOException {
    return lines(report());
  }

  private static List<String> lines(Report report) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    report.print(new PrintStream(out, true, UTF_8));
    return out.toString(UTF_8).lines().toList();
  }

  @Test
  void aSkipIsPrintedWithItsReasonAndIsNoPass() throws IOException {
    write(
        "go",
        PASSED
            + "<testcase classname='ctl' name='TestZsh'><skipped message='=== RUN TestZsh&#xA;"
            + "  a_test.go:3: zsh is not installed&#xA;--- SKIP: TestZsh (0.00s)&#xA;'/></testcase>");
    write(
        "java",
        "<testcase classname='a.BTest' name='mounts'><skipped>org.opentest4j.TestAbortedException: needs root\n"
            + "\tat a.BTest.mounts(BTest.java:3)\n</skipped></testcase>");

    assertThat(lines())
        .containsExactly(
            "SKIPPED ctl.TestZsh: a_test.go:3: zsh is not installed",
            "SKIPPED a.BTest.mounts: needs root",
            "1 passed, 0 failed, 2 skipped");
    assertThat(report().passes()).isFalse();
  }

  @Test
  void onlyATestThatNeedsTheReferenceFolderMayBeSkipped() throws IOException {
    assertThrows(TestAbortedException.class, () -> ReferenceFolder.require("", "table.tsv"));
    Exception skip = assertThrows(TestAbortedException.class, () -> ReferenceFolder.require(null, "table.tsv"));
    write("java", "<testcase classname='a.BTest' name='reads'><skipped>" + skip + "</skipped></testcase>");

    assertThat(lines())
        .containsExactly("SKIPPED a.BTest.reads: " + Report.NEEDS_REFERENCE, "0 passed, 0 failed, 1 skipped");
    assertThat(report().passes()).isTrue();

    write("other", "<testcase classname='a.BTest' name='mounts'><skipped>needs root</skipped></testcase>");
    assertThat(report().passes()).isFalse();
  }

  @Test
  void aFileThatTheReferenceFolderLacksFailsTheTest() {
    assertThat(ReferenceFolder.require("tests", "released")).isEqualTo(Repository.root().resolve("tests/released"));
    assertThat(assertThrows(AssertionError.class, () -> ReferenceFolder.require(directory.toString(), "table.tsv")))
        .hasMessageContaining("lacks " + directory.resolve("table.tsv"));
  }

  @Test
  void failuresAndErrorsBothCountAsFailed() throws IOException {
    write(
        "java",
        PASSED
            + "<testcase classname='a.BTest' name='fails'><failure message='1 is not 2'/></testcase>"
            + "<testcase classname='a.BTest' name='throws'><error message='closed'/></testcase>");

    assertThat(lines())
        .containsExactly(
            "FAILED a.BTest.fails: 1 is not 2", "FAILED a.BTest.throws: closed", "1 passed, 2 failed, 0 skipped");
    assertThat(report().passes()).isFalse();
  }

  @Test
  void aFailedRandomTestIsNamedWithItsSeed() throws IOException {
    write(
        "java",
        "<testcase classname='a.BTest' name='fails'><failure message='1 is not 2'/>"
            + "<system-out>fails: -Dkvorum.seed=77\n</system-out></testcase>");

    assertThat(lines()).first().isEqualTo("FAILED a.BTest.fails -Dkvorum.seed=77: 1 is not 2");
  }

  @Test
  void aFailedBuildCountsAsOneFailureUnlessATestHasFailed() throws IOException {
    write("first", PASSED);
    Report crashed = report();
    write("second", "<testcase classname='a.BTest' name='fails'><failure message='1 is not 2'/></testcase>");
    Report failed = report();

    crashed.buildFailed();
    failed.buildFailed();

    assertThat(lines(crashed))
        .containsExactly("FAILED build: see Maven's errors above", "1 passed, 1 failed, 0 skipped");
    assertThat(lines(failed)).containsExactly("FAILED a.BTest.fails: 1 is not 2", "1 passed, 1 failed, 0 skipped");
  }

  @Test
  void aGoTestOfTheLongTierIsListedButNotCounted() throws IOException {
    write(
        "go",
        PASSED
            + "<testcase classname='patroni' name='TestFailover' time='0'>"
            + "<skipped message='a_test.go:3: belongs to the long tier&#xA;--- SKIP: TestFailover'/></testcase>");

    assertThat(lines()).containsExactly("1 passed, 0 failed, 0 skipped");
    assertThat(report().list()).containsExactly("PASSED\t1.5\ta.BTest.passes", "OTHER_TIER\t0\tpatroni.TestFailover");
    assertThat(report().passes()).isTrue();
  }

  @Test
  void reportsOfAnEarlierRunDoNotCountAndNoTestIsNoPass() throws IOException {
    Files.setLastModifiedTime(write("old", PASSED), FileTime.fromMillis(0));

    assertThat(lines()).containsExactly("No test ran.", "0 passed, 0 failed, 0 skipped");
    assertThat(report().passes()).isFalse();
  }

  @Test
  void aReportThatWasCutOffCountsAsFailed() throws IOException {
    write("cut", PASSED + "<testcase");

    assertThat(lines()).last().isEqualTo("0 passed, 1 failed, 0 skipped");
  }
}
