package dev.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.kvorum.api.EtcdError;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Keys;
import dev.kvorum.client.Watch;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Tier;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class FootprintTest {
  private static final long MIB = 1 << 20;
  private static final int KINDS = 4;

  @RegisterExtension final Leftovers leftovers = new Leftovers();

  private static long descriptors() {
    return ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getOpenFileDescriptorCount();
  }

  /// One cluster that stayed reachable would hold more than the heap's allowance here.
  @Test
  void closedClustersLeaveNoThreadDescriptorOrHeap(@TempDir Path directory) throws Exception {
    for (int kind = 0; kind < KINDS; kind++) {
      useAndClose(kind, directory); // loads the classes
    }
    long heapBefore = Heap.objectBytes();
    long directBefore = Heap.directBytes();
    long descriptorsBefore = descriptors();
    var threadsBefore = leftovers.newThreads();

    for (int i = Tier.count("kvorum.runs", 12, 1_000); i > 0; i--) {
      useAndClose(i % KINDS, directory);
      assertThat(leftovers.newThreads()).isSubsetOf(threadsBefore);
    }

    assertThat(descriptors()).isLessThanOrEqualTo(descriptorsBefore); // before a collection could close any
    assertThat(Heap.objectBytes() - heapBefore).as("heap").isLessThan(MIB);
    Await.until(
        "the direct buffers are freed",
        () -> {
          System.gc();
          return Heap.directBytes() - directBefore < MIB;
        });
  }

  /// In memory, with a manual clock, on disk, or with ports. The client leaves a watch and a lock open.
  private static void useAndClose(int kind, Path directory) throws Exception {
    Kvorum.Builder builder = Kvorum.builder().members(3);
    try (Kvorum etcd = (kind == 1 ? builder.manualClock() : kind == 2 ? builder.dataDir(directory) : builder).start()) {
      Etcd client = etcd.client();
      Watch watch = client.watch(KeyRange.of("k"));
      client.keys().put("k", "v".repeat(kind == 2 ? 1 : 300_000));
      assertThat(watch.next().events()).hasSize(1);
      var lease = client.leases().keep(Duration.ofHours(1));
      assertThat(client.lock("lock" + lease.id(), lease).isHeld()).isTrue();
      if (kind == 3) {
        assertThat(KvorumTest.page(etcd, "/health")).contains("true");
      }
      etcd.member("member-3").kill();
    }
  }

  @Test
  void aMemberInMemoryStaysWithinTheMemoryThatItIsGiven() {
    long given = 32 * MIB;
    String value = "v".repeat(100_000);
    long before = Heap.liveBytes();
    try (Kvorum etcd = Kvorum.builder().memoryBytes(given).manualClock().start()) {
      Keys keys = etcd.client().keys();
      for (int i = 0; i < 1_000; i++) { // three times its memory
        keys.put("k", value);
        if (i % 10 == 0) {
          etcd.compact();
        }
      }
      assertThat(Heap.liveBytes() - before).isLessThan(given);

      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 1_000; i++) {
                  keys.put("k" + i, value);
                }
              })
          .hasMessageContaining(EtcdError.NO_SPACE.message());
      assertThat(Heap.liveBytes() - before).isLessThan(given);
    }
  }
}
