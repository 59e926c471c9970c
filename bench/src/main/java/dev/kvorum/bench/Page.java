package dev.kvorum.bench;

import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// `bench/run page`: runs the benchmarks that docs/PERFORMANCE.md lists, and writes its tables and charts, and the
/// tables of the READMEs. [PageText] has the notation.
///
/// The output of each run stays in `bench/target/page/COMMIT`, so a second call measures only what is missing.
///
/// @param other the server to compare with
record Page(Path root, String other) implements Command {
  private static final List<String> FILES = List.of("docs/PERFORMANCE.md", "README.md", "README.zh-CN.md");
  /// Stands for the other server in the page's commands.
  private static final String OTHER = "PATH_TO_ETCD";
  private static final List<String> ALL_BUT_PAGES = List.of("--", ".", ":!*.md", ":!docs");

  static Page parse(Path root, Arguments arguments) {
    if (!arguments.has("--against")) {
      throw new IllegalArgumentException("page needs --against " + OTHER);
    }
    return new Page(root, arguments.text("--against", ""));
  }

  @Override
  public boolean run() throws IOException, InterruptedException {
    if (!git("status", "--porcelain").isEmpty()) {
      throw new IOException("the working tree has changes that are not committed");
    }
    outputOf(List.of("gnuplot", "--version")); // fails now, not after the benchmarks
    String commit = git("log", "-1", "--format=%h");
    String version = outputOf(List.of(other, "--version")).lines().findFirst().orElse("").replace(" Version:", "");
    outputOf(List.of(root.resolve("bin/etcd").toString(), "--version")); // builds the checkout
    Path directory = Files.createDirectories(root.resolve("bench/target/page").resolve(commit).resolve(version));
    Map<String, String> outputs = new HashMap<>();
    boolean isComplete = true;
    for (var run : read(FILES.getFirst()).runs().entrySet()) {
      Path result = directory.resolve(run.getKey() + ".txt");
      isComplete &= Rounds.attempt(run.getKey(), () -> outputs.put(run.getKey(), measure(run.getValue(), result)));
    }
    if (!isComplete) {
      throw new IOException("the pages are unchanged; repeat the command to measure what is missing");
    }
    String stamp =
        "The figures are those of commit `%s` and %s, on %d cores (%s)."
            .formatted(commit, version, Runtime.getRuntime().availableProcessors(), processor());
    for (String file : FILES) {
      Files.writeString(root.resolve(file), read(file).filled(outputs, stamp));
    }
    for (var chart : read(FILES.getFirst()).charts().entrySet()) {
      Path script = Files.writeString(directory.resolve("chart.gnuplot"), chart.getValue().script());
      Files.writeString(root.resolve("docs").resolve(chart.getKey()), outputOf(List.of("gnuplot", script.toString())));
    }
    return true;
  }

  private PageText read(String file) throws IOException {
    return new PageText(Files.readString(root.resolve(file)));
  }

  /// @param result begins with the command, so that a changed command is measured again
  private String measure(List<String> arguments, Path result) throws IOException, InterruptedException {
    String title = "bench/run " + String.join(" ", arguments) + "\n";
    if (!Files.exists(result) || !Files.readString(result).startsWith(title)) {
      System.out.print(title);
      List<String> command = new ArrayList<>(List.of(root.resolve("bench/run").toString()));
      arguments.forEach(word -> command.add(word.equals(OTHER) ? other : word));
      Files.writeString(result, title + outputOf(command));
    }
    return Files.readString(result);
  }

  private String git(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("git", "-C", root.toString()));
    command.addAll(List.of(arguments));
    command.addAll(ALL_BUT_PAGES);
    return outputOf(command).strip();
  }

  private static String outputOf(List<String> command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", command) + " exited with " + process.exitValue() + ":\n" + output);
    }
    return output;
  }

  private static String processor() throws IOException {
    return Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
        .filter(line -> line.startsWith("model name"))
        .map(line -> line.substring(line.indexOf(':') + 1).strip())
        .findFirst()
        .orElse(System.getProperty("os.arch"));
  }
}
