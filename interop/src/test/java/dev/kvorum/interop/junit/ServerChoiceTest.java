package dev.kvorum.interop.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.Repository;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/// Runs [AnyServerTest] on the other servers. By itself, that class runs on embedded members.
@CiTier
class ServerChoiceTest {
  @Test
  void theSameTestsPassInAChildJvm() {
    assertPasses("child");
  }

  @LongTier
  @Test
  void theSameTestsPassOnOurProgram() {
    assertPasses(Repository.server().toString());
  }

  @Test
  void theSameTestsPassOnEtcd() {
    assertPasses(realEtcd());
  }

  @EtcdTest(perClass = true)
  static class Unsupported {
    @Test
    void cutOff(EtcdMember member) {
      member.cutOff();
    }

    @Test
    void fillDisk(EtcdMember member) {
      member.fillDisk();
    }

    @Test
    void slowDisk(EtcdMember member) {
      member.slowDisk(Duration.ofSeconds(1));
    }
  }

  @Test
  void aFaultThatAProgramCannotHaveAbortsTheTest() {
    assertThat(run(Unsupported.class, realEtcd()).getTestsAbortedCount()).isEqualTo(3);
  }

  private static void assertPasses(String server) {
    assertThat(run(AnyServerTest.class, server).getTestsSucceededCount()).isEqualTo(AnyServerTest.TESTS);
  }

  private static TestExecutionSummary run(Class<?> tests, String server) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(tests))
                .configurationParameter("kvorum.junit.server", server)
                .build(),
            listener);
    StringWriter failures = new StringWriter();
    listener.getSummary().printFailuresTo(new PrintWriter(failures));
    assertThat(failures.toString()).isEmpty();
    assertThat(ProcessHandle.current().children().map(process -> process.info().commandLine().orElse("")))
        .noneMatch(command -> command.contains("kvorum-junit-"));
    return listener.getSummary();
  }

  private static String realEtcd() {
    return RealPrograms.etcd().executable().toString();
  }
}
