package dev.kvorum.member.quota;

import static dev.kvorum.member.quota.Writes.bytes;
import static dev.kvorum.member.quota.Writes.bytesMax;
import static dev.kvorum.member.quota.Writes.delete;
import static dev.kvorum.member.quota.Writes.ifAbsent;
import static dev.kvorum.member.quota.Writes.put;
import static dev.kvorum.member.quota.Writes.putSameValue;
import static dev.kvorum.member.quota.Writes.send;
import static dev.kvorum.member.quota.Writes.txn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Loop;
import dev.kvorum.member.LiveMember;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Random writes are accepted, and then applied or dropped in a random order. The member has no quotas itself, and only
/// applies the writes that a separate [Quotas] accepts. They may not use the reserve, so that each limit is exact.
class QuotaModelTest {
  private static final List<String> KEYS = List.of("a1", "a2", "a3", "ab1", "ab2", "ab3", "b1", "b2", "c");
  private static final PrefixQuota[] QUOTAS = {
    new PrefixQuota(bytes("a"), 120, 4, false, false), bytesMax("ab", 60, false), bytesMax("b", 200, true)
  };

  private final List<InFlight> inFlight = new ArrayList<>();
  @AutoClose private LiveMember live;
  private Loop applyLoop;
  private Quotas quotas;

  /// Deletions are never refused, so their history can pass the limit.
  private long tombstoneBytes;

  private record InFlight(Op write, @Nullable Reservation reservation) {}

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    MemberConfig config = LiveMember.config(directory).withLog(log -> log.withWal(log.wal().withUnsafeNoSync(true)));
    CompletableFuture<MemberView> started = new CompletableFuture<>();
    live =
        LiveMember.start(
            config,
            (local, actions) -> {
              started.complete(local);
              return List.of();
            });
    applyLoop = started.join().loop();
    quotas =
        new Quotas(started.join().world(), live.member.fairness(), applyLoop, live.member::view, 1, live.halts::add);
    Writes.limit(quotas, QUOTAS);
  }

  @AfterEach
  void stop() throws InterruptedException {
    assertThat(quotas.stop(TimeUnit.SECONDS.toNanos(LiveMember.DEADLINE_SECONDS))).isTrue();
  }

  @SeededTest
  void noOrderOfTheAcceptedWritesPassesALimitAndTheUsageIsExact(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    int refused = 0;
    int steps = Tier.count(2_000, 200_000);
    for (int step = 0; step < steps; step++) {
      if (random.nextInt(inFlight.size() + 6) < 6) {
        refused += offer(write(random, 0)) ? 0 : 1;
      } else {
        end(inFlight.remove(random.nextInt(inFlight.size())), random.nextInt(8) > 0);
      }
      if (step % 250 == 249) {
        compact();
      }
    }
    assertThat(refused).isBetween(steps / 50, steps / 3);

    // All room comes back.
    inFlight.forEach(each -> end(each, false));
    end(new InFlight(Request.DeleteRange.of(bytes("a"), bytes("z")), null), true);
    assertThat(offer(txn(put("a1", 30), put("a2", 30), put("ab1", 30), put("ab2", 30)))).isTrue();
  }

  private void apply(Op write) {
    assertThat(offer(write)).isTrue();
    end(inFlight.removeLast(), true);
  }

  @Test
  void aDeletionThatOvertakesARewriteFreesNoRoom() {
    apply(put("ab1", 60));
    assertThat(offer(put("ab1", 60))).isTrue();
    assertThat(offer(txn(delete("ab1"), put("ab2", 60)))).isFalse();
    apply(delete("ab1"));
    assertThat(offer(put("ab2"))).isFalse();
    end(inFlight.removeLast(), false);
    assertThat(offer(put("ab2", 60))).isTrue();
  }

  @Test
  void theRoomOfAKeyThatATransactionDeletesIsGivenOnce() {
    apply(put("ab1", 60));
    assertThat(offer(txn(delete("ab1"), put("ab2", 60)))).isTrue();
    assertThat(offer(txn(delete("ab1"), put("ab3", 60)))).isFalse();
    assertThat(offer(put("ab1", 60))).isFalse();
  }

  @Test
  void theRoomOfAValueThatATransactionShortensIsGivenOnce() {
    apply(put("ab1", 60));
    assertThat(offer(txn(put("ab1", 10), put("ab2", 51)))).isFalse();
    assertThat(offer(txn(put("ab1", 10), put("ab2", 50)))).isTrue();
    assertThat(offer(txn(put("ab1", 10), put("ab3", 50)))).isFalse();
    assertThat(offer(put("ab1", 60))).isFalse();
  }

  @Test
  void aLongerValueAlsoCountsForThePutsInFlightThatWouldRepeatIt() {
    apply(put("b1", 10));
    for (int i = 0; i < 4; i++) {
      assertThat(offer(putSameValue("b1"))).isTrue();
    }
    assertThat(offer(put("b1", 39))).isFalse();
    assertThat(offer(put("b1", 38))).isTrue();
  }

  private static Op write(SplittableRandom random, int depth) {
    String key = KEYS.get(random.nextInt(KEYS.size()));
    return switch (random.nextInt(depth < 2 ? 12 : 7)) {
      case 0, 1, 2 -> put(key, 3 + random.nextInt(40));
      case 3 -> putSameValue(key);
      case 4, 5 -> delete(key);
      case 6 -> Request.DeleteRange.of(bytes(key), bytes(random.nextInt(4) == 0 ? "\0" : key + "z"));
      case 7, 8 -> ifAbsent(key, write(random, depth + 1), write(random, depth + 1));
      case 9 -> txn(delete(key), write(random, 2));
      default -> txn(write(random, depth + 1), write(random, depth + 1));
    };
  }

  private boolean offer(Op write) {
    Reservation reservation = quotas.reservationOf(write, false);
    CompletableFuture<Boolean> isReserved = new CompletableFuture<>();
    if (reservation != null) {
      quotas.loop().tryReserve(reservation, Reply.of(isReserved::complete, isReserved::completeExceptionally));
    }
    return (reservation == null || isReserved.join()) && inFlight.add(new InFlight(write, reservation));
  }

  private void end(InFlight ended, boolean isApplied) {
    long before = live.member.currentRevision();
    if (isApplied) {
      send(live, ended.write()).exceptionally(invalid -> new byte[0]).join();
    }
    try (KvView view = live.member.view()) {
      if (view.currentRevision() > before) {
        List<Event> events = view.events(before + 1, before + 1, 1_000, null).events();
        tombstoneBytes += events.stream().filter(event -> event.type() == Event.Type.DELETE)
            .filter(event -> event.key().startsWith(bytes("b"))).mapToLong(event -> event.key().size()).sum();
        CompletableFuture.runAsync(() -> quotas.changed(events, before + 1), applyLoop).join();
      }
      if (ended.reservation() != null) {
        quotas.loop().release(ended.reservation());
      }
      Writes.awaitCurrent(quotas);
      quotas.status().forEach(status -> check(status, view));
    } catch (CorruptionException e) {
      throw new AssertionError(e);
    }
  }

  private void check(QuotaStatus status, KvView view) {
    PrefixQuota quota = status.quota();
    assertThat(status.used()).isEqualTo(quota.usageOf(view.sums(KeyRange.prefix(quota.prefix()))));
    if (quota.countsHistory()) {
      assertThat(status.used().bytes()).isLessThanOrEqualTo(quota.bytesMax() + tombstoneBytes);
    } else {
      assertThat(status.isExceeded()).as("%s", status).isFalse();
    }
  }

  private void compact() throws Exception {
    end(new InFlight(put("c"), null), true);
    live.compact(live.member.currentRevision(), true);
    CompletableFuture.runAsync(quotas::compacted, applyLoop).join();
    Writes.awaitCurrent(quotas);
    tombstoneBytes = 0;
  }
}
