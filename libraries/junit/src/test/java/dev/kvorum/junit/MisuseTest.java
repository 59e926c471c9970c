package dev.kvorum.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class MisuseTest {
  @EtcdTest
  static class UsesEtcd {
    @Test
    void test(Etcd etcd) {}
  }

  @EtcdTest(members = 0)
  static class NoMembers extends UsesEtcd {}

  @EtcdTest(flags = {"--max-txn-ops", "5"})
  static class FlagInTwoWords extends UsesEtcd {}

  @EtcdTest(flags = "--data-dir=here")
  static class ReservedFlag extends UsesEtcd {}

  @EtcdTest(flags = "--no-such-flag=1")
  static class UnknownFlag extends UsesEtcd {}

  static class BeforeAllWithoutPerClass extends UsesEtcd {
    @BeforeAll
    static void fill(Etcd etcd) {}
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class SharedInstanceWithoutPerClass extends UsesEtcd {
    SharedInstanceWithoutPerClass(Etcd etcd) {}
  }

  static class PerClassOnAMethod {
    @Test
    @EtcdTest(perClass = true)
    void test() {}
  }

  @EtcdTest(members = 3)
  static class OneOfThreeMembers {
    @Test
    void test(EtcdMember member) {}
  }

  @EtcdTest(perClass = true)
  static class ClockOfASharedCluster {
    @Test
    void test(EtcdClock clock) {}
  }

  static Stream<Arguments> mistakes() {
    return Stream.of(
        Arguments.of(NoMembers.class, "members must be at least 1, not 0"),
        Arguments.of(FlagInTwoWords.class, "write each flag as one string \"--name=value\", not \"5\""),
        Arguments.of(ReservedFlag.class, "--data-dir cannot be set"),
        Arguments.of(BeforeAllWithoutPerClass.class, "@EtcdTest(perClass = true)"),
        Arguments.of(SharedInstanceWithoutPerClass.class, "@EtcdTest(perClass = true)"),
        Arguments.of(PerClassOnAMethod.class, "perClass belongs on a class"),
        Arguments.of(OneOfThreeMembers.class, "ask for the EtcdCluster"),
        Arguments.of(ClockOfASharedCluster.class, "@EtcdTest(manualClock = true)"));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void aMistakeInATestClassFailsWithAdvice(Class<?> tests, String advice) {
    assertThat(Launch.of(tests).failure()).contains(advice);
  }

  @ParameterizedTest
  @ValueSource(strings = {"embedded", "child"})
  void anUnknownFlagIsNamed(String server) {
    assertThat(Launch.on(server, UnknownFlag.class).failure()).contains("no-such-flag");
  }

  @Test
  void anUnknownServerFailsWithTheChoices() {
    assertThat(Launch.on("embeded", UsesEtcd.class).failure())
        .contains("kvorum.junit.server=embeded names no executable etcd", "set it to embedded, to child, or to");
  }

  @Test
  void aWrongJavaIsNamed() {
    Map<String, String> parameters = Map.of(ServerChoice.SERVER, "child", ServerChoice.JAVA, "no-such-jdk");

    assertThat(Launch.of(UsesEtcd.class, parameters).failure())
        .contains("kvorum.junit.java=no-such-jdk must be the home of Java 21 or newer");
  }
}
