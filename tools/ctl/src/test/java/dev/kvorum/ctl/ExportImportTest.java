package dev.kvorum.ctl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.cli.Input;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.Terminal;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Keys;
import dev.kvorum.client.Put;
import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.SeededTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// [ExportScaleTest] has the tests of memory.
class ExportImportTest {
  private static final String SAMPLE =
      """
      {
        "encoding-check": "é✓",
        "keys": {
          "a/app.yaml": [
            "server:",
            "  port: 80 ",
            "\\tname: \\"x\\"\\r",
            ""
          ],
          "a/empty": "",
          "a/logo": {"base64": "iQAB"},
          "a/名": "größe \\u202e\\u001b\\u00a0\\ufffd\\\\",
          "base64:YS//": "v"
        }
      }
      """;
  private static final Map<Bytes, Bytes> SAMPLE_KEYS =
      Map.of(
          Bytes.of("a/app.yaml"), Bytes.of("server:\n  port: 80 \n\tname: \"x\"\r\n"),
          Bytes.of("a/empty"), Bytes.EMPTY,
          Bytes.of("a/logo"), Bytes.of(new byte[] {(byte) 0x89, 0, 1}),
          Bytes.of("a/名"), Bytes.of("größe " + new String(new int[] {0x202e, 0x1b, 0xa0, 0xfffd, '\\'}, 0, 5)),
          Bytes.of(new byte[] {'a', '/', -1}), Bytes.of("v"));

  private final Kvorum server =
      Kvorum.builder().flag("max-txn-ops", "200").flag("max-request-bytes", "200000").flag("bcrypt-cost", "4").start();
  @AutoClose private final Etcdctl etcdctl = new Etcdctl(server);
  private final Keys keys = server.client().keys();

  private Map<Bytes, Bytes> contents() {
    return keys.get(KeyRange.all()).keyValues().stream().collect(Collectors.toMap(KeyValue::key, KeyValue::value));
  }

  private long revision() {
    return keys.get(KeyRange.of("x")).revision();
  }

  private long grantLease() {
    return server.client().leases().grant(Duration.ofHours(1)).id();
  }

  /// The first entry is on line 2.
  private static String file(String... entries) {
    return "{\"keys\": {\n" + String.join(",\n", entries).replace('\'', '"') + "\n}}";
  }

  private static String numbered(int count, String value) {
    IntStream numbers = IntStream.range(1000, 1000 + count);
    return file(numbers.mapToObj(i -> "'k" + i + "':'" + value + "'").toArray(String[]::new));
  }

  private Outcome importBytes(byte[] file) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int status = etcdctl.run(new ByteArrayInputStream(file), out, err, Map.of(), "import", "-");
    return new Outcome(status, out.toString(UTF_8), err.toString(UTF_8));
  }

  private void assertRefused(String file, String message) {
    assertRefused(file.getBytes(UTF_8), message);
  }

  private void assertRefused(byte[] file, String message) {
    long before = revision();
    Outcome outcome = importBytes(file);
    assertThat(outcome.err()).startsWith("Nothing was written.\nError: " + message);
    assertThat(outcome.status()).isEqualTo(3);
    assertThat(revision()).isEqualTo(before);
  }

  @Test
  void anExportIsSortedTextThatDoesNotDependOnTheRevision() {
    SAMPLE_KEYS.forEach(keys::put);
    assertThat(etcdctl.run("export a/")).isEqualTo(new Outcome(0, SAMPLE, "Exported 5 keys at revision 6\n"));
    keys.put("a/empty", "");
    keys.put("b", "outside");
    assertThat(etcdctl.run("export a/").out()).isEqualTo(SAMPLE);
    keys.put("a/later", "1");
    assertThat(etcdctl.run("export a/ --rev 6").out()).isEqualTo(SAMPLE);
    assertThat(etcdctl.runWith(etcdctl.run("export none/").out(), "import").out()).contains("0 added");
  }

  @SeededTest
  void everyByteSurvives(long seed) {
    Random random = new Random(seed);
    List<String> pieces = List.of("\n", "\r", "\"", "\\", "\\u", " ", "\0", "base64:", "é", "😀", "\uFEFF", "\uFFFD");
    Map<Bytes, Bytes> expected = new TreeMap<>();
    while (expected.size() < 200) {
      Bytes[] pair = new Bytes[2];
      for (int i = 0; i < 2; i++) {
        byte[] binary = new byte[1 - i + random.nextInt(4)];
        random.nextBytes(binary);
        String text = random.ints(binary.length, 0, pieces.size()).mapToObj(pieces::get).collect(Collectors.joining());
        pair[i] = random.nextBoolean() ? Bytes.of(binary) : Bytes.of(text);
      }
      expected.put(pair[0], pair[1]);
    }
    expected.forEach(keys::put);
    String file = etcdctl.run("", Map.of(), "export", "").out();
    keys.delete(KeyRange.all());
    assertThat(etcdctl.runWith(file, "import").status()).isZero();
    assertThat(contents()).isEqualTo(expected);
  }

  @Test
  void aConvertedFileGivesTheSameValuesOrAnError() {
    String windows = "\uFEFF" + SAMPLE.replace("\n", "\r\n");
    for (byte[] file :
        List.of(
            windows.getBytes(UTF_8), windows.getBytes(UTF_16LE), windows.getBytes(UTF_16BE),
            SAMPLE.strip().getBytes(UTF_8), SAMPLE.replace("\"v\"", "\"v\",").getBytes(UTF_8))) {
      keys.delete(KeyRange.all());
      assertThat(importBytes(file)).isEqualTo(new Outcome(0, "Imported: 5 added, 0 changed, 0 unchanged\n", ""));
      assertThat(contents()).isEqualTo(SAMPLE_KEYS);
    }
    String misread = "\uFEFF" + new String(SAMPLE.getBytes(UTF_8), ISO_8859_1);
    assertRefused(misread.getBytes(UTF_16LE), "line 2: a shell or an editor has changed");
    assertRefused(SAMPLE.replaceAll("[^ -~\n]", "?"), "line 2: a shell or an editor has changed");
    assertRefused(file("'a':'1'", "'b':'größe'").getBytes(ISO_8859_1), "line 3: a character is damaged");
  }

  @Test
  void aBadLineIsNamedAndNothingIsWritten() {
    Map<String, String> problems =
        Map.ofEntries(
            Map.entry("'':'1'", "the key is empty"),
            Map.entry("'a':'2'", "the key \"a\" is also on line 2"),
            Map.entry("'base64:YQ==':'2'", "the key \"a\" is also on line 2"),
            Map.entry("'b':80", "expected a string in double quotes, but found \"8\""),
            Map.entry("'b':'1' 'c':'2'", "expected a comma or }"),
            Map.entry("'b':'one\ntwo'", "a string has no closing quote"),
            Map.entry("'b':'\t'", "write the control character in this string as \"\\t\""),
            Map.entry("'b':'C:\\data'", "a string has an invalid escape"),
            Map.entry("'b':'\\u+123'", "\\u needs four hexadecimal digits"),
            Map.entry("'b':'\\ud800'", "a string has half of a surrogate pair"),
            Map.entry("'b':{'base64':'abc'}", "invalid base64"),
            Map.entry("'b':{'port':'80'}", "unexpected member \"port\""),
            Map.entry("'b':'" + "x".repeat(200_000) + "'", "the key \"b\" has a value that is too large"),
            Map.entry("'b':'" + "x".repeat(2 << 20) + "'", "the value is too large for --max-request-bytes"));
    problems.forEach((entry, problem) -> assertRefused(file("'a':'1'", entry, "'z':'1'"), "line 3: " + problem));
    assertRefused("", "line 1: the file is incomplete");
    assertRefused("{\"a\": \"1\"}", "line 1: unexpected member \"a\"");
    assertRefused(SAMPLE + SAMPLE, "line 16: expected the end of the file");
  }

  @Test
  void aDuplicateIsFoundAmongMoreKeysThanOnePassHolds(@TempDir Path directory) throws Exception {
    try (ImportEntries entries = new ImportEntries(directory)) {
      for (int i = 0; i <= 40; i++) {
        entries.add(new ImportEntries.Entry(i, Bytes.of(i % 40 + "x".repeat(500_000)), Bytes.EMPTY));
      }
      List<Long> lines = new ArrayList<>();
      entries.dropRepeatedKeys((entry, earlier) -> lines.addAll(List.of(earlier, entry.line())));
      assertThat(lines).containsExactly(0L, 40L);
      assertThat(entries.size()).isEqualTo(40);
    }
  }

  @Test
  void onlyDifferencesAreShownAndWritten(@TempDir Path directory) throws IOException {
    keys.put("same", "1");
    keys.put("other", "1");
    keys.put("yaml", "a\nb\nc\n");
    Path file = directory.resolve("keys.json");
    Files.writeString(file, file("'yaml':['a','B','c','']", "'same':'1'", "'new':'2'", "'bin':{'base64':'AA=='}"));
    assertThat(etcdctl.run("", Map.of(), "import", "--dry-run", file.toString()).out())
        .isEqualTo(
            """
            change "yaml"
              - "b"
              + "B"
            add "new"
              + "2"
            add "bin"
              (binary)
            Dry run: 2 added, 1 changed, 1 unchanged
            """);
    assertThat(revision()).isEqualTo(4);
    assertThat(importBytes(Files.readAllBytes(file)).out()).isEqualTo("Imported: 2 added, 1 changed, 1 unchanged\n");
    assertThat(importBytes(Files.readAllBytes(file)).out()).isEqualTo("Imported: 0 added, 0 changed, 4 unchanged\n");
    assertThat(revision()).isEqualTo(5);
    assertThat(keys.get("same").orElseThrow().version()).isOne();
    assertThat(keys.get("other")).isPresent();
  }

  @Test
  void anImportIsOneTransactionIfTheServerAllowsIt() {
    assertThat(etcdctl.runWith(numbered(200, "1"), "import").status()).isZero();
    assertThat(revision()).isEqualTo(2);
    assertThat(etcdctl.runWith(numbered(300, "2"), "import").out()).contains("100 added, 200 changed");
    assertThat(revision()).isEqualTo(5);
    String large = "x".repeat(70_000);
    assertThat(etcdctl.runWith(numbered(9, large), "import").out()).contains("9 changed");
    assertThat(contents().values()).hasSize(300).filteredOn(Bytes.of(large)::equals).hasSize(9);
    assertThat(etcdctl.runWith(numbered(9, "3"), "import --max-recv-bytes 100000").out()).contains("9 changed");
  }

  @Test
  void batchesFitALowLimitOfOperations() {
    try (Etcdctl strict = new Etcdctl(Kvorum.builder().flag("max-txn-ops", "7").start())) {
      assertThat(strict.runWith(numbered(150, "1"), "import").out()).contains("150 added");
      assertThat(strict.run("export k").err()).startsWith("Exported 150 keys");
    }
  }

  @Test
  void aStoppedImportSaysWhatItWroteAndCanBeRepeated() {
    for (String line :
        List.of(
            "user add root:r", "user grant-role root root", "user add u:p", "role add r", "user grant-role u r",
            "role grant-permission r read k --prefix", "role grant-permission r readwrite k1000 k1200",
            "auth enable")) {
      assertThat(etcdctl.run(line).status()).as(line).isZero();
    }
    Outcome stopped = etcdctl.runWith(numbered(300, "1"), "import --user u:p");
    assertThat(stopped.status()).isOne();
    assertThat(stopped.err()).startsWith("Stopped after writing 128 of 300 keys. ").contains("permission denied");
    assertThat(etcdctl.runWith(numbered(300, "1"), "import --user root:r").out())
        .isEqualTo("Imported: 172 added, 0 changed, 128 unchanged\n");
  }

  @Test
  void leasedKeysAreNeitherExportedNorChanged() {
    long lease = grantLease();
    keys.run(Put.of("a/lock", "me").lease(lease));
    Outcome export = etcdctl.run("export a/");
    assertThat(export.out()).doesNotContain("a/lock");
    assertThat(export.err()).contains("Left out 1 key with a lease, such as \"a/lock\"");
    assertThat(etcdctl.runWith(etcdctl.run("export a/ --with-leased").out(), "import").out())
        .endsWith("1 unchanged (1 with a lease, which stays)\n");
    assertRefused(file("'a/b':'1'", "'a/lock':'you'"), "line 3: the key \"a/lock\" has a lease and another value");
    List<ImportEntries.Entry> planned = List.of(new ImportEntries.Entry(1, Bytes.of("a/lock"), Bytes.EMPTY));
    assertThatThrownBy(() -> new ImportWriter(keys).write(planned)).hasMessageContaining("has got a lease");
    assertThat(keys.get("a/lock").orElseThrow().lease()).isEqualTo(lease);
  }

  @Test
  void consulsFormatIsRead() {
    String file =
        """
        [
        \t{"key": "app/", "flags": 0, "value": "", "namespace": "n"},
        \t{"key": "app/a\\u0026b", "flags": 18446744073709551615, "value": "dHJ1ZQ==", "namespace": "n"},
        \t{"Key": "/app/null", "Value": null, "namespace": "n"}
        ]
        """;
    assertThat(etcdctl.runWith(file, "import --prefix /c").err()).contains("ignoring Consul's flags of 1 key");
    assertThat(contents())
        .isEqualTo(
            Map.of(
                Bytes.of("/c/app/"), Bytes.EMPTY,
                Bytes.of("/c/app/a&b"), Bytes.of("true"),
                Bytes.of("/c/app/null"), Bytes.EMPTY));
    assertThat(etcdctl.runWith(file, "import --prefix /c/").out()).contains("3 unchanged");
    assertRefused(file.replaceFirst("\"n\"", "\"m\""), "line 3: a second namespace or partition");
    assertRefused(file.replace("dHJ1ZQ==", "yes"), "line 3: invalid base64");
  }

  @Test
  void theOutputOfGetIsRead() {
    SAMPLE_KEYS.forEach(keys::put);
    keys.run(Put.of("a/lock", "me").lease(grantLease()));
    String file = etcdctl.run("get a/ --prefix -w json").out();
    String hex = etcdctl.run("get a/ --prefix -w json --hex").out();
    assertRefused(etcdctl.run("get a/ --prefix -w json --keys-only").out(), "line 1: no key has a value");
    for (String output : List.of(file, hex, etcdctl.run("get a/ --prefix -w json --sort-by VALUE").out())) {
      keys.delete(KeyRange.all());
      assertThat(etcdctl.runWith(output, "import").err()).contains("leaving out 1 key with a lease", "a/lock");
      assertThat(contents()).isEqualTo(SAMPLE_KEYS);
    }
    assertThat(etcdctl.runWith(file, "import --with-leased"))
        .isEqualTo(new Outcome(0, "Imported: 1 added, 0 changed, 5 unchanged\n", ""));
    assertThat(keys.get("a/lock").orElseThrow().lease()).isZero();
    assertThat(etcdctl.runWith(etcdctl.run("get none -w json").out(), "import").out()).contains("0 added");
    assertThat(etcdctl.runWith(etcdctl.run("get a/ --prefix -w json --limit 2").out(), "import").err())
        .contains("only a part of its range");
  }

  @Test
  void anExportStaysAtItsRevisionOrIsIncomplete() {
    etcdctl.runWith(numbered(1_100, "1"), "import");
    String whole = etcdctl.run("export k").out();
    assertThat(exportDuring(() -> keys.put("k2099", "2")).out()).isEqualTo(whole);
    Outcome failed = exportDuring(() -> keys.compact(keys.put("k2099", "3").revision(), false));
    assertThat(failed.status()).isOne();
    assertThat(failed.err()).startsWith("Error: the export is incomplete: a compaction has removed its revision");
    assertRefused(failed.out(), "line 1003: the file is incomplete");
  }

  /// Runs `meanwhile` between the first page and the second.
  private Outcome exportDuring(Runnable meanwhile) {
    ByteArrayOutputStream out =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int offset, int length) {
            if (size() == 0) {
              meanwhile.run();
            }
            super.write(bytes, offset, length);
          }
        };
    return etcdctl.runInto(out, "", Map.of(), "export", "k");
  }

  @Test
  void anExportFailsIfItsOutputFails() {
    OutputStream closed =
        new OutputStream() {
          @Override
          public void write(int b) throws IOException {
            throw new IOException("Broken pipe");
          }
        };
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Map<String, String> variables = Map.of("ETCDCTL_ENDPOINTS", etcdctl.endpoint(), "ETCDCTL_COMMAND_TIMEOUT", "30s");
    Input in = new Input(InputStream.nullInputStream());
    Terminal terminal = new Terminal(in, new Output(closed), new Output(err), variables);
    assertThat(Main.program().run(List.of("export", "k"), terminal)).isEqualTo(6);
    assertThat(err.toString(UTF_8)).isEqualTo("Error: the export is incomplete: Broken pipe\n");
  }

  @Test
  void onlyTheFullNamesCallTheCommands() {
    assertThat(etcdctl.run("ex a").err()).contains("unknown command");
    assertThat(etcdctl.run("i").err()).contains("unknown command");
  }
}
