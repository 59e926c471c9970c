package dev.kvorum.bench.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.bench.CommandLines;
import dev.kvorum.bench.grpc.GrpcStream;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.rig.Conditions;
import dev.kvorum.testing.Arguments;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;

class KubernetesTest {
  private static final KubeResource PODS = KubeResource.PODS;

  private final KubeObjects pods = new KubeObjects(PODS, 1);

  private List<KeyValue> writePods(int count) {
    pods.growTo(count);
    List<KeyValue> stored = new ArrayList<>();
    for (int slot = 0; slot < count; slot++) {
      ByteString value = pods.newValue(slot, PODS.bytes(slot), 7);
      stored.add(KeyValue.newBuilder().setKey(pods.key(slot)).setValue(value).setModRevision(slot + 2L).build());
      pods.setRevision(slot, slot + 2L);
      pods.release(slot);
    }
    return stored;
  }

  private long differences(KeyValue... stored) {
    KubeComparison comparison = new KubeComparison(pods);
    List.of(stored).forEach(comparison);
    return comparison.differences();
  }

  @Test
  void theComparisonCountsLostChangedAndSurplusKeys() {
    List<KeyValue> stored = writePods(2);
    KeyValue first = stored.get(0);
    KeyValue second = stored.get(1);
    byte[] damaged = second.getValue().toByteArray();
    damaged[damaged.length - 1]++;

    assertThat(differences(first, second)).isZero();
    assertThat(differences(first)).isOne();
    assertThat(differences(first, second.toBuilder().setValue(ByteString.copyFrom(damaged)).build())).isOne();
    assertThat(differences(first, second.toBuilder().setModRevision(2).build())).isOne();
    assertThat(differences(first, second, second.toBuilder().setKey(PODS.key(1, 1)).build())).isOne();
    assertThat(differences(first, second, second.toBuilder().setKey(PODS.key(2, 0)).build())).isOne();
  }

  @Test
  void anObjectWithoutAnAnswerIsNeitherComparedNorTakenAgain() {
    writePods(2);

    assertThat(List.of(pods.takeAny(), pods.takeAny())).containsExactlyInAnyOrder(0, 1);
    assertThat(pods.takeAny()).isEqualTo(KubeObjects.NONE);
    assertThat(differences()).isZero();
  }

  @Test
  void keysAreInTheOrderOfTheirSlots() {
    List<Integer> slots = List.of(0, 9, 10, 2_999, 3_000, 29_999_999);
    List<ByteString> keys = slots.stream().map(slot -> PODS.key(slot, 12)).toList();

    assertThat(keys).isSortedAccordingTo(ByteString.unsignedLexicographicalComparator());
    assertThat(keys).map(KubeResource::slotOf).isEqualTo(slots);
  }

  @Test
  void podsCompressAboutAsRecordedPodsDo() throws IOException {
    long bytes = 0;
    ByteArrayOutputStream deflated = new ByteArrayOutputStream();
    for (KeyValue pod : writePods(30)) {
      bytes += pod.getValue().size();
      try (DeflaterOutputStream out = new DeflaterOutputStream(deflated)) {
        pod.getValue().writeTo(out);
      }
    }

    assertThat(100.0 * deflated.size() / bytes).isCloseTo(23, within(7.0));
  }

  private static Event put(long revision, long version) {
    ByteString value = ByteString.copyFrom(ByteBuffer.allocate(8).putLong(System.nanoTime()).array());
    return Event.newBuilder()
        .setKv(KeyValue.newBuilder().setModRevision(revision).setVersion(version).setValue(value))
        .build();
  }

  private static void deliver(KubeWatch watch, Event event) {
    byte[] framed = GrpcStream.framed(WatchResponse.newBuilder().addEvents(event).build().toByteArray());
    watch.onData(framed, 0, framed.length);
  }

  @Test
  void aWatchIsCompleteOnlyWithTheEventsOfAllAcknowledgedWrites() {
    KubeResults results = new KubeResults();
    KubeWatch watch = new KubeWatch(PODS.prefix(), 1, results);
    results.acknowledge(PODS.prefix(), 2);
    results.acknowledge(PODS.prefix(), 5);

    deliver(watch, put(2, 1));
    assertThat(watch.isComplete()).isFalse();
    KubeResults.Period later = results.beginPeriod();
    deliver(watch, put(5, 1));

    assertThat(watch.isComplete()).isTrue();
    assertThat(results.failures()).isZero();
    assertThat(later.deliveries().answered()).isOne();
  }

  @Test
  void aRepeatedEventAndAnUpdateWithoutItsPreviousValueAreFailures() {
    KubeResults results = new KubeResults();
    KubeWatch watch = new KubeWatch(PODS.prefix(), 1, results);

    deliver(watch, put(2, 2));
    assertThat(results.firstFailure()).contains("lacks prev_kv");
    deliver(watch, put(2, 1));

    assertThat(results.failures()).isEqualTo(2);
  }

  @Test
  void lateTasksAllRunWithTheirOwnDueTimes() {
    Schedule schedule = new Schedule();
    List<Long> due = new ArrayList<>();
    schedule.repeat(10, () -> 10, due::add);
    schedule.at(45, due::add);

    schedule.runDue(35);
    schedule.endRepetitions();
    schedule.runDue(100);

    assertThat(due).containsExactly(10L, 20L, 30L, 45L);
  }

  @Test
  void theLargeRunRefusesASizeBelowThatOfItsNodes() {
    assertThatThrownBy(() -> CommandLines.parse(Command.class, "kubernetes-large --megabytes 100"))
        .hasMessage("the objects of 3500 nodes need more --megabytes");
  }

  @Test
  void theLargeRunHasItsOwnMemoryLimit() {
    KubeLarge.Options large =
        Arguments.read(List.of("--memory", "512"), arguments -> KubeLarge.Options.parse(Path.of("."), arguments));
    assertThat(large.memoryMegabytes()).isEqualTo(512);
    assertThat(large.sides().conditions()).isEqualTo(Conditions.NONE);
  }
}
