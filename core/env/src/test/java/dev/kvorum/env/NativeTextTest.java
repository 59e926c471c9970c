package dev.kvorum.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.kvorum.testing.SeededTest;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NativeTextTest {
  @TempDir Path directory;

  /// A process of its own: writes a file `found` into the directory it is given and into the one its variable names,
  /// and prints what it would show of both.
  static final class Program {
    public static void main(String[] words) throws IOException {
      for (String text : List.of(NativeText.words(words).getFirst(), NativeText.variables().get("PLACE"))) {
        Path found = NativeText.path(text).resolve("found");
        try (DiskFile file = Disks.ofThisMachine().open(found, Disk.OpenMode.CREATE)) {
          file.allocate(10); // by a descriptor of its own
        }
        System.out.println(NativeText.printable(text));
      }
    }
  }

  private static String latin1(String text) {
    return NativeText.decode(ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1)));
  }

  @SeededTest
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs file names that are not UTF-8")
  void everyByteOfANameSurvives(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < 2_000; i++) {
      byte[] name = new byte[1 + random.nextInt(12)];
      random.nextBytes(name);
      for (int at = 0; at < name.length; at++) {
        name[at] = name[at] == 0 || name[at] == '/' || name[at] == '.' ? (byte) 'x' : name[at];
      }
      Path path = NativeText.path(NativeText.decode(ByteBuffer.wrap(name)));
      assertThat(path.isAbsolute()).isFalse();
      assertThat(NativeText.bytes(path)).isEqualTo(name);
      assertThat(NativeText.name(NativeText.text(path))).isEqualTo(path);
      Path file = directory.resolve(path);
      assertThat(NativeText.bytes(file)).endsWith(name);
      Files.createFile(file);
      try (Stream<Path> all = Files.list(directory)) {
        assertThat(NativeText.bytes(all.findFirst().orElseThrow())).isEqualTo(NativeText.bytes(file));
      }
      Files.delete(file);
    }
  }

  @Test
  void textThatIsUtf8IsLeftAsItIs() {
    for (String text : List.of("", "données 😀", "a b\n\"c'", "\uFFFD")) {
      assertThat(NativeText.decode(StandardCharsets.UTF_8.encode(text))).isEqualTo(text);
      assertThat(NativeText.printable(text)).isSameAs(text);
      assertThat(NativeText.bytes(NativeText.path(text))).isEqualTo(text.getBytes(StandardCharsets.UTF_8));
    }
  }

  @Test
  void aByteThatIsNoTextIsShownAsSuch() {
    assertThat(latin1("données")).isNotEqualTo("donn\uFFFDes");
    assertThat(NativeText.printable(latin1("données"))).isEqualTo("donn\uFFFDes");
  }

  @Test
  void noNameHoldsAZero() {
    assertThatIllegalArgumentException().isThrownBy(() -> NativeText.path("a\0b"));
  }

  /// Also from within a directory whose name the JVM cannot read, and with a locale that knows no letters but English.
  @ParameterizedTest
  @ValueSource(strings = {"C.UTF-8", "C"})
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs file names that are not UTF-8")
  void wordsAndVariablesLeadToTheDirectoriesTheyName(String locale) throws Exception {
    Path here = Files.createDirectory(directory.resolve(NativeText.path(latin1("où"))));
    List<Path> places = new ArrayList<>();
    for (String name : List.of(latin1("données"), latin1("donnèes"), "données", "🙂?")) {
      places.add(Files.createDirectory(here.resolve(NativeText.path(name))));
    }
    // a shell passes any bytes on, this JVM does not
    String script = "cd o* && for place in *; do PLACE=$place/../$place \"$@\" \"$place\" || exit; done";
    ProcessBuilder builder =
        new ProcessBuilder(
            "sh", "-c", script, "sh", Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED", "-XX:TieredStopAtLevel=1", "-Dstdout.encoding=UTF-8", "-cp",
            whereIs(NativeText.class) + File.pathSeparator + whereIs(Program.class), Program.class.getName());
    builder.environment().putAll(Map.of("LC_ALL", locale));
    Process process = builder.directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    assertThat(output.lines()).contains("donn\uFFFDes", "données", "🙂?");
    assertThat(places).allSatisfy(place -> assertThat(place.resolve("found")).exists());
    try (Stream<Path> all = Files.list(here)) {
      assertThat(all).hasSameSizeAs(places);
    }
  }

  private static Path whereIs(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }
}
