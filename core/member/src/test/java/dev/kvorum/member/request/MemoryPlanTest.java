package dev.kvorum.member.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.testing.Repository;
import dev.kvorum.testing.Tier;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Adds up the plan for the JVM sizes that the launcher chooses, from 128 MiB to 64 GiB.
class MemoryPlanTest {
  private static final long MIB = 1 << 20;

  /// The largest write request by default. A call holds it three times.
  private static final long REQUEST_BYTES = 3 * MIB / 2;

  /// The JVM's memory outside the heap, direct memory and code cache: classes, stacks and the compilers (ADR 8).
  private static final long NATIVE_BYTES = 48 * MIB;

  /// Prints the options for each size: every MiB up to 1 GiB, then in steps of `$2`.
  private static final String SCRIPT =
      """
      home=/none processors=2; . "$1"
      size=128
      while [ $size -le 65536 ]; do
        memory_kib=$((size * 1024)); divide_memory; echo $heap_options $collector
        size=$((size + (size < 1024 ? 1 : $2)))
      done
      """;

  private static List<Jvm> jvms = List.of();

  /// @param usableHeapBytes as `Runtime.maxMemory` reports it: the serial collector keeps one survivor space empty
  private record Jvm(long limitBytes, long heapBytes, long usableHeapBytes, long directBytes, long otherBytes) {
    static Jvm of(String options) {
      long heap = number(options, "-Xmx") << 10;
      long survivor = options.contains("UseSerialGC") ? (number(options, "-Xmn") << 10) / 6 : 0;
      return new Jvm(
          number(options, "kvorum.memory.limit="), heap, heap - survivor, number(options, "MaxDirectMemorySize=") << 10,
          (number(options, "ReservedCodeCacheSize=") << 10) + NATIVE_BYTES);
    }

    private static long number(String options, String name) {
      Matcher found = Pattern.compile(name + "(\\d+)").matcher(options);
      assertThat(found.find()).as("%s in %s", name, options).isTrue();
      return Long.parseLong(found.group(1));
    }

    MemoryPlan plan() {
      return MemoryPlan.ofProcess(usableHeapBytes, directBytes);
    }
  }

  @BeforeAll
  static void askTheLauncher() throws Exception {
    String launcher = Repository.root().resolve("dist/server.sh").toString();
    ProcessBuilder command = new ProcessBuilder("sh", "-c", SCRIPT, "sh", launcher, "" + Tier.count(64, 1));
    command.environment().keySet().removeIf(name -> name.startsWith("KVORUM_"));
    Process shell = command.redirectErrorStream(true).start();
    jvms = new String(shell.getInputStream().readAllBytes(), UTF_8).lines().map(Jvm::of).toList();
    assertThat(shell.waitFor()).isZero();
    assertThat(jvms.getFirst().limitBytes()).isEqualTo(128 * MIB);
    assertThat(jvms.getLast().limitBytes()).isEqualTo(65_536 * MIB);
  }

  private static long sum(MemoryPlan plan) {
    long sum = 0;
    for (Part part : Part.values()) {
      sum += plan.bytes(part);
    }
    return sum;
  }

  @Test
  void theJvmFitsIntoTheLimit() {
    assertThat(jvms).allMatch(jvm -> jvm.heapBytes() + jvm.directBytes() + jvm.otherBytes() <= jvm.limitBytes());
  }

  @Test
  void thePartsFitIntoTheHeapWithAllFeaturesAndAnyNumberOfKeysAndConnections() {
    for (Jvm jvm : jvms) {
      for (MemoryPlan empty : List.of(jvm.plan(), jvm.plan().withBackup())) {
        for (int twentieths = 0; twentieths <= 20; twentieths++) {
          long keyBytes = empty.keyBytesMax() * twentieths / 20;
          MemoryPlan plan = empty.withKeys(keyBytes);
          assertThat(sum(plan)).as("%s", jvm).isLessThanOrEqualTo(jvm.usableHeapBytes());
          long connectionBytes = plan.connectionBytesMax() + plan.handshakesMax() * MemoryPlan.HANDSHAKE_BYTES;
          assertThat(sum(plan.withConnections(connectionBytes))).isLessThanOrEqualTo(jvm.usableHeapBytes());
          assertThat(plan.bytes(Part.KEYS)).isGreaterThanOrEqualTo(keyBytes);
        }
      }
    }
  }

  @Test
  void clientsLeaveTheDirectMemoryOfStorageAndPeers() {
    for (Jvm jvm : jvms) {
      MemoryPlan plan = jvm.plan();
      assertThat(plan.storageDirectBytes() + plan.peerDirectBytes() + plan.clientDirectBytes())
          .as("%s", jvm)
          .isLessThanOrEqualTo(jvm.directBytes());
      assertThat(2 * plan.bytes(Part.CONNECTION_BUFFERS)).isLessThanOrEqualTo(plan.clientDirectBytes());
    }
  }

  @Test
  void onlyMemoryLimitsWhatIsOnItsWayToAFollower() {
    for (Jvm jvm : jvms) {
      MemoryPlan plan = jvm.plan();
      long leastBytes = jvm.limitBytes() >= 4096 * MIB ? 48 * MIB : MIB;
      assertThat(plan.inflightBytesMax()).as("%s", jvm).isBetween(leastBytes, plan.bytes(Part.PEERS));
    }
  }

  /// Stored data depends on this limit: a directory that takes writes at a memory limit must go on taking them.
  @Test
  void keysMayTakeAThirdOfTheHeapWhateverElseIsOn() {
    for (Jvm jvm : jvms) {
      long half = jvm.limitBytes() / 2;
      long heap = Math.min(jvm.limitBytes() < 384 * MIB ? half * 4 / 5 : half, 31 * 1024 * MIB);
      assertThat(jvm.heapBytes()).isGreaterThan(heap - 1024);
      assertThat(jvm.plan().withBackup().keyBytesMax()).isEqualTo(jvm.usableHeapBytes() / 3);
    }
  }

  @Test
  void theLargestRequestFitsFrom192MibOnAndBelowThatWithFewKeys() {
    for (Jvm jvm : jvms) {
      MemoryPlan plan = jvm.plan().withBackup();
      MemoryBudget memory = new MemoryBudget(jvm.limitBytes() < 192 * MIB ? plan : plan.withKeys(plan.keyBytesMax()));
      assertThat(memory.tryTakeForLargeRequest(3 * REQUEST_BYTES)).as("%s", jvm).isTrue();
    }
  }

  @Test
  void anEmbeddedMemberFitsIntoItsPartOfTheHeapAndTakesTheLargestRequest() {
    for (long heap = 16 * MIB; heap <= 65_536 * MIB; heap *= 2) {
      MemoryPlan plan = MemoryPlan.ofEmbedded(heap).withBackup();
      assertThat(sum(plan.withKeys(plan.keyBytesMax()))).isLessThanOrEqualTo(heap);
      assertThat(new MemoryBudget(plan).tryTakeForLargeRequest(3 * REQUEST_BYTES + 8192)).isTrue();
    }
  }

  @Test
  void requestsHaveTheMemoryThatKeysDoNotNeedYet() {
    MemoryBudget memory = new MemoryBudget(MemoryPlan.ofProcess(256 * MIB, 64 * MIB).withBackup());
    memory.join();
    assertThat(memory.limitBytes() / MIB).isEqualTo(61);
    memory.keysTake(85 * MIB);
    assertThat(memory.limitBytes() / MIB).isEqualTo(35);
    memory.keysTake(0);
    assertThat(memory.limitBytes() / MIB).isEqualTo(61);
    memory.join();
    assertThat(memory.limitBytes() / MIB).as("the keys of several members are not measured").isEqualTo(35);
  }
}
