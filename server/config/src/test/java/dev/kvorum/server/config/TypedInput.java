package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// An operator's input, in the notation of the test tables: variables (`ETCD_X=y`), the content of a configuration file
/// (`file:`, with escapes such as `\n`), and words of a command line.
record TypedInput(List<String> parts) {
  /// The rows of a table beside this class, without comments.
  static Stream<List<String>> rows(String table) {
    try (var lines = Objects.requireNonNull(TypedInput.class.getResourceAsStream(table))) {
      return new String(lines.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> List.of(line.split("\t", -1)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The lines of `--print-config` for what was given, without where it comes from.
  List<String> settings(Path directory) throws IOException {
    StartRequest request = read(directory, "--print-config");
    assertThat(request).isInstanceOf(StartRequest.Refused.class);
    StartRequest.Refused printed = (StartRequest.Refused) request;
    assertThat(printed.exitCode()).as(printed.toString()).isZero();
    return printed.line().lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.replaceFirst(" {2}# .*", "").strip())
        .toList();
  }

  /// @param directory where the configuration file goes
  /// @param first words in front of those typed
  StartRequest read(Path directory, String... first) throws IOException {
    Map<String, String> environment = new TreeMap<>();
    List<String> words = new ArrayList<>(List.of(first));
    for (String part : parts) {
      if (part.startsWith("ETCD_")) {
        String value = part.substring(part.indexOf('=') + 1);
        environment.put(part.substring(0, part.indexOf('=')), value.translateEscapes());
      } else if (part.startsWith("file:")) {
        Path file = Files.writeString(directory.resolve("c.yaml"), part.substring(5).translateEscapes());
        words.addAll(List.of("--config-file", file.toString()));
      } else if (!part.isEmpty()) {
        words.add(part);
      }
    }
    return Arguments.read("etcd", words, environment, () -> "");
  }

  @Override
  public String toString() {
    return String.join(" ", parts);
  }
}
