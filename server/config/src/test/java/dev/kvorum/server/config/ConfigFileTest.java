package dev.kvorum.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// One configuration as people, Windows and editors save it, and files that are none.
class ConfigFileTest {
  private static final String SAMPLE =
      """
      # Member m0, in the cellar
      name: m0
      data-dir: größe/d
      heartbeat-interval: 250
      election-timeout: 2500
      snapshot-count: 20000
      quota-backend-bytes: 8589934592
      grpc-keepalive-min-time: 7s
      auto-compaction-retention: "1"
      pre-vote: false
      log-level: warn
      log-outputs: [stderr]
      client-transport-security:
        client-cert-auth: true
        trusted-ca-file: /etc/ca.pem
      """;

  @TempDir Path directory;

  static Stream<Arguments> forms() {
    return Stream.of(
        Arguments.of("as it is", SAMPLE.getBytes(UTF_8)),
        Arguments.of("with a mark", ("\uFEFF" + SAMPLE).getBytes(UTF_8)),
        Arguments.of("UTF-16 of Windows", ("\uFEFF" + SAMPLE).getBytes(UTF_16LE)),
        Arguments.of("UTF-16 of Windows without a mark", SAMPLE.getBytes(UTF_16LE)),
        Arguments.of("UTF-16, large end first", ("\uFEFF" + SAMPLE).getBytes(UTF_16BE)),
        Arguments.of("UTF-16, large end first, without a mark", SAMPLE.getBytes(UTF_16BE)),
        Arguments.of("UTF-32", ("\uFEFF" + SAMPLE).getBytes(UTF_32LE)),
        Arguments.of("line ends of Windows", SAMPLE.replace("\n", "\r\n").getBytes(UTF_8)),
        Arguments.of("line ends of old Macs", SAMPLE.replace("\n", "\r").getBytes(UTF_8)),
        Arguments.of("line ends of two systems", SAMPLE.replace("0\n", "0\r\n").getBytes(UTF_8)),
        Arguments.of("no last line end", SAMPLE.stripTrailing().getBytes(UTF_8)),
        Arguments.of("spaces behind lines", SAMPLE.replace("\n", "  \n").getBytes(UTF_8)),
        Arguments.of("tabs behind colons", SAMPLE.replace(": ", ":\t").getBytes(UTF_8)),
        Arguments.of("numbers in quotes", SAMPLE.replaceAll(": ([0-9]+)\n", ": '$1'\n").getBytes(UTF_8)),
        Arguments.of("keys in capitals", SAMPLE.replace("name:", "NAME:").replace("pre-", "Pre-").getBytes(UTF_8)),
        Arguments.of("truth in other words", SAMPLE.replace("false", "No").replace("true", "ON").getBytes(UTF_8)),
        Arguments.of("between marks", ("---\n" + SAMPLE + "...\n").getBytes(UTF_8)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("forms")
  void saysTheSameInEachForm(String form, byte[] content) throws IOException {
    StartRequest.Refused printed = printed(Files.write(directory.resolve("a.yaml"), content));
    assertThat(printed.exitCode()).as(printed.toString()).isZero();
    assertThat(printed.line().lines().filter(line -> !line.startsWith("#")).map(line -> line.replaceAll(" {2}#.*", "")))
        .containsExactly(
            "name: m0",
            "data-dir: \"größe/d\"",
            "snapshot-count: 20000",
            "heartbeat-interval: 250",
            "election-timeout: 2500",
            "quota-backend-bytes: 8589934592",
            "grpc-keepalive-min-time: 7000000000",
            "pre-vote: false",
            "auto-compaction-retention: \"1\"",
            "client-transport-security:",
            "  client-cert-auth: true",
            "  trusted-ca-file: /etc/ca.pem",
            "log-outputs: [stderr]",
            "log-level: warn");
  }

  @Test
  void namesTheLineOfALetterInAnotherEncoding() throws IOException {
    Path file = Files.write(directory.resolve("a.yaml"), SAMPLE.getBytes(ISO_8859_1));
    assertThat(error(file)).isEqualTo("error converting YAML to JSON: yaml: line 3: the byte 0xf6 is not UTF-8");
  }

  @Test
  void refusesWhatIsNoTextOrTooLarge() throws IOException {
    assertThat(error(write("name: a\nmax-wals: 1\0"))).endsWith("line 2: the character U+0000 cannot stand in a text");
    assertThat(error(write("name: " + "a".repeat(ConfigText.BYTES_MAX)))).contains("larger than the 1048576 bytes");
    assertThat(error(directory)).endsWith("is a directory");
  }

  @Test
  void takesAValueThatFillsTheFile() throws IOException {
    assertThat(printed(write("initial-cluster-token: " + "a".repeat(1_000_000))).exitCode()).isZero();
  }

  @Test
  void refusesAliasesThatMultiply() throws IOException {
    StringBuilder text = new StringBuilder("a0: &a0 [1, 1]\n");
    for (int i = 1; i < 60; i++) {
      text.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
    }
    assertThat(error(write(text.toString()))).contains("document contains excessive aliasing");
  }

  @Test
  void refusesAliasesThatRepeatALongText() throws IOException {
    String text = "name: &a " + "a".repeat(100_000) + "\ncipher-suites: [" + "*a, ".repeat(100) + "]";
    assertThat(error(write(text))).contains("document contains excessive aliasing");
  }

  @Test
  void refusesDepthThatNoConfigurationHas() throws IOException {
    assertThat(error(write("a: " + "[".repeat(10_000) + "]".repeat(10_000)))).endsWith("nested deeper than 64 levels");
  }

  @Test
  void refusesNumbersOfAnyLengthAndSize() throws IOException {
    assertThat(error(write("heartbeat-interval: " + "1".repeat(1_000_000)))).contains("cannot unmarshal string");
    assertThat(error(write("quota-backend-bytes: 1e999999999"))).contains("cannot unmarshal string");
    assertThat(error(write("quota-backend-bytes: 1e30"))).contains("cannot unmarshal number 1" + "0".repeat(30));
  }

  @Test
  void refusesWhatFollowsASlipOfIndentation() throws IOException {
    assertThat(error(write("  name: a\n client-cert-auth: true\n"))).contains("yaml: line 2: ");
  }

  @Test
  void tellsOfAFewUnknownKeysAndCountsTheRest() throws IOException {
    StringBuilder text = new StringBuilder("name: a\n");
    for (int i = 0; i < 1_000; i++) {
      text.append("key-").append(i).append(": 1\n");
    }
    assertThat(printed(write(text.toString())).notes())
        .contains(Note.warn("more unknown keys in the configuration file", "count", 980))
        .hasSizeLessThan(30);
  }

  private Path write(String text) throws IOException {
    return Files.writeString(directory.resolve("a.yaml"), text);
  }

  private static StartRequest.Refused printed(Path file) {
    List<String> words = List.of("--print-config", "--config-file", file.toString());
    StartRequest request = dev.kvorum.server.config.Arguments.read("etcd", words, Map.of(), () -> "");
    assertThat(request).isInstanceOf(StartRequest.Refused.class);
    return (StartRequest.Refused) request;
  }

  private static String error(Path file) {
    StartRequest.Refused refused = printed(file);
    assertThat(refused.exitCode()).isEqualTo(1);
    List<Object> fields = refused.notes().getLast().fields();
    return fields.get(fields.indexOf("error") + 1).toString();
  }
}
