package dev.kvorum.sim.mutant;

import dev.kvorum.sim.Simulation;
import dev.kvorum.sim.Simulator;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/// A mutant that is compiled: its classes lie in a directory of their own, which goes before ours on the class path of
/// the JVM that plays against it.
public final class Planted implements AutoCloseable {
  private static final Pattern FOUND = Pattern.compile("(?m)^FOUND by ([^:]+): ");
  private static final Pattern SEEDS = Pattern.compile("(?m)^(\\d+) seeds, \\d+ with findings");
  private static final String UNSURE = "undecided";
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  /// A defect may keep a story from ever ending: how much longer than asked its JVM may take.
  private static final long GRACE_SECONDS = 60;

  private final Path root;
  private final Path directory;
  private final boolean isOperatorOnly;

  private Planted(Path root, boolean isOperatorOnly) throws IOException {
    this.isOperatorOnly = isOperatorOnly;
    this.root = root;
    this.directory = Files.createTempDirectory(Files.createDirectories(root.resolve("tests/sim/target")), "mutant-");
  }

  /// What came of playing against a mutant.
  ///
  /// @param judge who found it; null when nobody did
  /// @param seeds how many were played, the finding one included; 0 when a story did not end
  record Verdict(@Nullable String judge, long seeds) {
    boolean isFound() {
      return judge != null;
    }
  }

  /// @param root of the sources
  /// @throws IllegalArgumentException when it cannot be planted, or does not compile
  public static Planted plant(Mutant mutant, Path root) throws IOException {
    Map<String, String> changed = mutant.plant(root);
    Planted planted = new Planted(root, mutant.rarity() == Mutant.Rarity.OPERATOR);
    List<String> command = new ArrayList<>(List.of("-nowarn", "-proc:none", "-implicit:none", "-cp", CLASS_PATH));
    command.addAll(List.of("-d", planted.directory.toString()));
    for (Map.Entry<String, String> file : changed.entrySet()) {
      Path source = planted.directory.resolve(file.getKey());
      Files.createDirectories(source.getParent());
      Files.writeString(source, file.getValue());
      command.add(source.toString());
    }
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    if (ToolProvider.getSystemJavaCompiler().run(null, said, said, command.toArray(String[]::new)) != 0) {
      planted.close();
      throw new IllegalArgumentException(mutant.name() + ": " + said.toString(StandardCharsets.UTF_8));
    }
    return planted;
  }

  /// Loads the whole class path again, with the mutant's classes first.
  public URLClassLoader newClassLoader() throws IOException {
    List<URL> urls = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (String entry : CLASS_PATH.split(File.pathSeparator)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  /// Plays seeds from `start` on, in a JVM of its own, until one finds something: by a judge who is sure of it, and where
  /// nothing is found without the defect.
  Verdict play(long start, long seedsMax, double minutes) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    long played = 0;
    while (true) {
      double minutesLeft = minutes - (System.nanoTime() - begun) / 6e10;
      if (played >= seedsMax || minutesLeft <= 0) {
        return new Verdict(null, played);
      }
      Verdict verdict = playOn(start + played, seedsMax - played, minutesLeft);
      played += verdict.seeds();
      if (!verdict.isFound() || !UNSURE.equals(verdict.judge()) && isClean(start + played - 1)) {
        return new Verdict(verdict.judge(), played);
      }
    }
  }

  /// The sources as they are find nothing in `seed`.
  private boolean isClean(long seed) {
    Simulation.Outcome outcome =
        isOperatorOnly
            ? Simulation.playOperator(seed, Simulator.MEMBERS_MAX, null)
            : Simulation.play(seed, Simulator.MEMBERS_MAX, null);
    return outcome.finding() == null;
  }

  private Verdict playOn(long start, long seedsMax, double minutes) throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    List<String> command =
        new ArrayList<>(
            List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "@" + root.resolve("tests/sim/jvm.options"),
                "-XX:+UseSerialGC",
                "-Xms1g",
                "-Xmx1g",
                "-cp",
                directory + File.pathSeparator + CLASS_PATH,
                Simulator.class.getName(),
                "--seeds",
                Long.toString(seedsMax),
                "--start",
                Long.toString(start),
                "--minutes",
                Double.toString(minutes),
                "--jobs",
                "1"));
    if (isOperatorOnly) {
      command.add("--operator");
    }
    Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      if (!process.waitFor((long) (minutes * 60) + GRACE_SECONDS, TimeUnit.SECONDS)) {
        return new Verdict(null, 0);
      }
    } finally {
      process.destroyForcibly();
    }
    String said = Files.readString(output);
    Matcher seeds = SEEDS.matcher(said);
    if (!seeds.find()) {
      throw new IllegalArgumentException("the simulator broke off: " + said);
    }
    Matcher found = FOUND.matcher(said);
    return new Verdict(found.find() ? found.group(1) : null, Long.parseLong(seeds.group(1)));
  }

  @Override
  public void close() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path path : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
