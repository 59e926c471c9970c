package dev.kvorum;

import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Looks up the tests that a page names. It reads their sources, because most of them are not on the class path.
///
/// | name | meaning |
/// |---|---|
/// | `module/Class`, `module/Class.method` | a Java test |
/// | `interop/go/package.Test` | a Go test |
/// | `sim: CHECK` | a check of the simulator |
/// | `bin/trial NAME`, `bin/mutants NAME`, `bin/recipe-faults NAME` | a trial, a mutant, or the workload of a recipe |
final class NamedTests {
  private static final Pattern JAVA = Pattern.compile("([a-z][a-z0-9-]*)/([A-Z]\\w*)(?:\\.(\\w+))?");
  private static final Pattern GO = Pattern.compile("(interop/go/\\w+)\\.(Test\\w+)");
  private static final Pattern OTHER = Pattern.compile("(sim: watch is|sim:|bin/[a-z-]+) ([\\w -]+)");

  private final Path root = Repository.root();
  private final Map<Path, List<Path>> filesByDirectory = new HashMap<>();

  /// False also for a name of no known form.
  boolean exists(String name) {
    Matcher java = JAVA.matcher(name);
    if (java.matches()) {
      // No empty line stands between the annotation and its method.
      String method = java.group(3) == null ? "\\w+" : java.group(3);
      String test = "@(Test|SeededTest|ParameterizedTest|TestFactory)\\b.*(\\R.+)*?\\R +\\S+ " + method + "\\(";
      return isModule(java.group(1))
          && contains(Repository.module(java.group(1)).resolve("src/test/java"), java.group(2) + "\\.java", test);
    }
    Matcher go = GO.matcher(name);
    if (go.matches()) {
      return contains(root.resolve(go.group(1)), ".*_test\\.go", "(?m)^func " + go.group(2) + "\\(");
    }
    Matcher other = OTHER.matcher(name);
    return other.matches() && exists(other.group(1), other.group(2));
  }

  private boolean exists(String kind, String name) {
    String literal = '"' + name + '"';
    Path simulator = Repository.module("sim").resolve("src/main");
    return switch (kind) {
      case "sim:" -> contains(simulator, ".*\\.java", "([fF]ound(\\.accept)?\\(\\s*|(NAME|JUDGE) = )" + literal);
      case "sim: watch is" -> contains(simulator, "WatchJudge\\.java", literal + ", stream");
      case "bin/mutants" -> contains(root.resolve("tests/sim/mutants.txt"), ".*", "(?m)^mutant " + name + "( |$)");
      case "bin/trial" ->
          contains(
              root.resolve("interop/src/test/java/dev/kvorum/interop/trial"), "Options\\.java",
              "(?m)^ +" + name.toUpperCase(Locale.ROOT).replace('-', '_') + "\\(new ");
      case "bin/recipe-faults" ->
          contains(Repository.module("recipe-faults").resolve("src/main"), "Workload\\.java", "case " + literal);
      default -> false;
    };
  }

  private static boolean isModule(String name) {
    try {
      return Files.isDirectory(Repository.module(name));
    } catch (IllegalArgumentException noModule) {
      return false;
    }
  }

  /// Whether `regex` is found in a file at or below `top` whose name matches `fileName`.
  private boolean contains(Path top, String fileName, String regex) {
    Pattern names = Pattern.compile(fileName);
    Pattern wanted = Pattern.compile(regex);
    return filesByDirectory.computeIfAbsent(top, NamedTests::filesBelow).stream()
        .filter(file -> names.matcher(file.getFileName().toString()).matches())
        .anyMatch(file -> wanted.matcher(read(file)).find());
  }

  private static List<Path> filesBelow(Path top) {
    if (!Files.exists(top)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(top)) {
      return files.filter(Files::isRegularFile).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
