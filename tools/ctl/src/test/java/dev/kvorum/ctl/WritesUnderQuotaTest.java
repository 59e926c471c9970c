package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Keys;
import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.embed.Kvorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `revert` and `import` reach each state that fits the quota. The keys that grow come first in the order of the keys,
/// and grow by more than the reserve allows.
class WritesUnderQuotaTest {
  private static final String LONG = "v".repeat(10_000);

  @AutoClose private Etcdctl etcdctl;
  private Keys keys;
  private long revision;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("q"), "quotas: [{prefix: a/, keys: 20, bytes: 101000}]");
    Kvorum server = Kvorum.builder().flag("quota-file", file.toString()).flag("max-txn-ops", "4").start();
    etcdctl = new Etcdctl(server);
    keys = server.client().keys();
  }

  private void put(String prefix, int count, String value) {
    for (int i = 0; i < count; i++) {
      revision = keys.put(prefix + i, value).revision();
    }
  }

  private List<String> contents() {
    return keys.get(KeyRange.prefix("a/")).keyValues().stream()
        .map(found -> found.key().text() + "=" + found.value().size())
        .toList();
  }

  private static String json(int count, String first, String second) {
    return IntStream.range(0, 2 * count)
        .mapToObj(i -> "\"a/" + (1 + i / count) + "/" + i % count + "\":\"" + (i < count ? first : second) + "\"")
        .collect(Collectors.joining(",", "{\"keys\":{", "}}"));
  }

  @Test
  void aRevertDeletesBeforeItCreates() {
    put("a/1/", 15, "");
    long before = revision;
    List<String> old = contents();
    etcdctl.run("del a/ --prefix");
    put("a/2/", 15, "");
    assertThat(etcdctl.run("revert a/ --through now --yes --to " + before).status()).isZero();
    assertThat(contents()).isEqualTo(old);
  }

  @Test
  void aRevertShortensBeforeItLengthens() {
    put("a/1/", 10, LONG);
    put("a/2/", 10, "");
    long before = revision;
    List<String> old = contents();
    put("a/1/", 10, "");
    put("a/2/", 10, LONG);
    assertThat(etcdctl.run("revert a/ --through now --yes --to " + before).status()).isZero();
    assertThat(contents()).isEqualTo(old);
  }

  @ParameterizedTest
  @CsvSource({"2, 1", "10, 10"})
  void anImportShortensBeforeItLengthensAndStaysOneTransactionIfItCan(int count, int transactions) {
    put("a/1/", 10, "");
    put("a/2/", 10, LONG);
    Outcome outcome = etcdctl.runWith(json(count, LONG, ""), "import");
    assertThat(outcome.status()).as("%s", outcome).isZero();
    assertThat(contents()).contains("a/1/" + (count - 1) + "=10000", "a/2/" + (count - 1) + "=0");
    assertThat(keys.get(KeyRange.prefix("a/")).revision()).isEqualTo(revision + transactions);
  }

  @Test
  void aSmallImportThatDoesNotFitWritesNothing() {
    put("a/1/", 10, "");
    put("a/2/", 10, LONG);
    List<String> old = contents();
    assertThat(etcdctl.runWith(json(2, LONG + LONG, ""), "import").err()).contains("quota exceeded");
    assertThat(contents()).isEqualTo(old);
  }
}
