package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.interop.GoProgram.Result;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Runs each package of Go tests under `interop/go` as one test; `interop/README.md` says what they
/// show. Skipped where there is no Go.
class GoInteropTest {
  private static Optional<GoProgram> go = Optional.empty();

  @BeforeAll
  static void buildTheRealPrograms() throws IOException, InterruptedException {
    go = GoProgram.find();
    if (GoProgram.realPrograms().isPresent()) {
      Result result = go.orElseThrow().run(line -> false, "vet", "./...");
      assertThat(result.status()).withFailMessage(result::text).isZero();
    }
  }

  @TestFactory
  Stream<DynamicTest> everyGoPackagePasses() {
    assumeTrue(go.isPresent(), "Go is not installed");
    return Stream.of(
            "harness", "launch", "cases", "differential", "gateway", "proxy", "ctl", "clientv3", "boltfiles", "datadir",
            "kill", "cluster", "secure", "abuse", "utl", "monitoring", "patroni")
        .map(name -> DynamicTest.dynamicTest(name, () -> passes(name)));
  }

  private static void passes(String name) throws IOException, InterruptedException {
    Result result =
        go.orElseThrow().run(GoInteropTest::worthShowing, "test", "-v", "-count=1", "-timeout=60m", "./" + name);
    if (result.status() != 0) {
      fail(result.text());
    }
  }

  /// Results, seeds and counts; what a failed test says is shown when it has ended.
  private static boolean worthShowing(String line) {
    return line.startsWith("---") || line.contains("KVORUM_") || line.startsWith("ok ") || line.startsWith("FAIL");
  }
}
