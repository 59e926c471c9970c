package dev.kvorum.interop.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Put;
import dev.kvorum.testing.LongTier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Measures the first page of a prefix with 100,000 keys and of one with a million changes, and the puts meanwhile.
@LongTier
@Timeout(900)
class LargeHistoryTest {
  private static final String MILLIS_UNTIL_SHOWN =
      """
      const [address, selector] = arguments;
      const began = performance.now();
      location.hash = address;
      return new Promise((shown) => {
        const check = () => document.querySelectorAll(selector).length >= 20
          ? shown(Math.round(performance.now() - began)) : setTimeout(check, 10);
        check();
      });
      """;

  /// Asks far more often than a person could, and without drawing, which would take a core from the member.
  private static final String ASK_FOR_THREE_SECONDS =
      """
      return import('./client/gateway.js').then(async ({ call }) => {
        let pages = 0;
        for (const end = performance.now() + 3000; performance.now() < end; pages++) {
          await call('inspect/changes', { prefix: btoa(arguments[0]), limit: 20 });
        }
        return pages;
      });
      """;

  @TempDir static Path directory;
  @AutoClose private static ConsoleServer server;

  @BeforeAll
  static void fill() {
    server = new ConsoleServer(directory);
    putMany("/keys/", 100_000, 100_000);
    putMany("/changes/", 1_000_000, 10_000);
  }

  /// The keys are written in their order, which is the worst case for finding the newest revisions.
  private static void putMany(String prefix, int puts, int keys) {
    for (int start = 0; start < puts; start += 1_000) {
      IntStream.range(start, start + 1_000)
          .mapToObj(i -> server.etcd.keys().submit(Put.of(prefix + "%06d".formatted(i / (puts / keys)), "value " + i)))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/keys/", "/changes/"})
  void theFirstPageComesWithinASecond(String prefix) {
    long history = millisUntilShown("#/keys?tab=history&prefix=" + prefix, ".revision .diff");
    long list = millisUntilShown("#/keys?prefix=" + prefix, ".key-list tbody tr");
    server.open("users");
    long end = System.nanoTime() + 3_000_000_000L;
    List<Long> alone = putMicros(() -> System.nanoTime() > end);
    CompletableFuture<?> asking =
        CompletableFuture.supplyAsync(() -> server.browser.run(ASK_FOR_THREE_SECONDS, prefix));
    List<Long> beside = putMicros(asking::isDone);
    System.out.printf(
        "%s: history %d ms, list %d ms; puts alone %s, beside %s pages in 3 s %s%n",
        prefix, history, list, describe(alone), asking.join(), describe(beside));
    assertThat(List.of(history, list)).allMatch(millis -> millis < 1_000);
  }

  private static long millisUntilShown(String address, String selector) {
    server.open("users");
    server.browser.awaitLoaded();
    return Long.parseLong(String.valueOf(server.browser.run(MILLIS_UNTIL_SHOWN, address, selector)));
  }

  private static List<Long> putMicros(BooleanSupplier isOver) {
    List<Long> micros = new ArrayList<>();
    do {
      long began = System.nanoTime();
      server.etcd.keys().put("/other", "");
      micros.add((System.nanoTime() - began) / 1_000);
    } while (!isOver.getAsBoolean());
    Collections.sort(micros);
    return micros;
  }

  private static String describe(List<Long> sorted) {
    return "p50 %d µs, p99 %d µs".formatted(sorted.get(sorted.size() / 2), sorted.get(sorted.size() * 99 / 100));
  }
}
