package dev.kvorum.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.bolt.Checksums;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.StoredKv;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// A client gets an answer to a `CorruptionException`, but none to an unchecked exception on a worker.
class DamagedPageReadTest {
  private static final Path DB = Path.of("/db");
  private static final int PAGE_BYTES = 4096;

  private final SimDisk disk = new SimDisk();
  private final List<CorruptionException> findings = new ArrayList<>();

  @FunctionalInterface
  private interface Read {
    Object from(KvView view) throws CorruptionException;
  }

  @Test
  void noChangedBitOfALeafMakesAReadFailUnchecked() throws IOException {
    List<Read> reads =
        List.of(
            view -> StoredKv.decode(Objects.requireNonNull(view.get(Bytes.utf8("k5"), 0))),
            view -> view.range(KeyRange.all(), Request.Range.of(Bytes.EMPTY, Bytes.EMPTY).options()),
            view -> view.events(3, Long.MAX_VALUE, 100, null),
            view -> view.hashByRevision(0));
    int refusals = 0;
    try (StateMachine machine = filledMachine();
        KvView view = machine.view()) {
      int end = new String(disk.contents(DB), StandardCharsets.ISO_8859_1).lastIndexOf("vvv");
      for (int bit = end / PAGE_BYTES * PAGE_BYTES * 8; bit < end * 8; bit += Tier.count(13, 1)) {
        disk.rot(DB, bit / 8, 1 << bit % 8);
        for (Read read : reads) {
          findings.clear();
          try {
            read.from(view);
            assertThat(findings).isNotEmpty();
          } catch (CorruptionException e) {
            refusals++;
          }
        }
        disk.rot(DB, bit / 8, 1 << bit % 8);
      }
    }
    assertThat(refusals).isPositive();
  }

  private StateMachine filledMachine() throws IOException {
    StateMachine machine =
        StateMachine.open(disk, DB, StateOptions.defaults(), task -> {}, null, Path.of("/sums"), Long.MAX_VALUE);
    Objects.requireNonNull(machine.backend().checksums())
        .listen(
            new Checksums.Listener() {
              @Override
              public void damaged(CorruptionException finding) {
                findings.add(finding);
              }

              @Override
              public void notSaved(IOException failure) {
                throw new AssertionError(failure);
              }
            });
    for (int i = 1; i <= 8; i++) {
      Request put = Request.Put.of(Bytes.utf8("k" + i), Bytes.utf8("v".repeat(100)));
      machine.applier().apply(i, 1, RequestHeader.of(i), put);
    }
    machine.keys().compact(3);
    machine.keys().committed(machine.backend().write(machine.backend().take()));
    return machine;
  }
}
