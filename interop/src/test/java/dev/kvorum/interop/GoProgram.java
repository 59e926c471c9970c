package dev.kvorum.interop;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The `go` command, and running it in our Go module.
public record GoProgram(Path executable) {

  /// Builds the real etcd, etcd-3.6, etcdctl, etcdutl and bbolt, unless that was done before.
  ///
  /// @return the directory they are in; nothing where there is no Go
  public static Optional<Path> realPrograms() throws IOException, InterruptedException {
    Optional<GoProgram> go = find();
    if (go.isEmpty()) {
      return Optional.empty();
    }
    Path binaries = Repository.root().resolve("interop/target/go/bin");
    Files.createDirectories(binaries);
    go.get().build(
        ".", binaries + "/", "./cmd/etcd", "go.etcd.io/bbolt/cmd/bbolt", "go.etcd.io/etcd/etcdctl/v3",
        "go.etcd.io/etcd/etcdutl/v3");
    go.get().build("etcd36", binaries + "/etcd-3.6", "go.etcd.io/etcd/server/v3");
    return Optional.of(binaries);
  }

  private void build(String module, String output, String... packages) throws IOException, InterruptedException {
    Stream<String> words = Stream.of("build", "-C", module, "-buildvcs=false", "-o", output);
    Result result = run(line -> false, Stream.concat(words, Stream.of(packages)).toArray(String[]::new));
    if (result.status() != 0) {
      throw new IOException(result.text());
    }
  }

  /// What a finished run has shown.
  public record Result(int status, List<String> lines) {
    public String text() {
      return String.join("\n", lines);
    }
  }

  /// Looks in `PATH`, then where Go's own archive installs itself.
  public static Optional<GoProgram> find() {
    String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
    return Stream.concat(Stream.of(path.split(":")), Stream.of("/usr/local/go/bin", "/usr/lib/go/bin"))
        .filter(directory -> !directory.isEmpty())
        .map(directory -> Path.of(directory, "go"))
        .filter(Files::isExecutable)
        .findFirst()
        .map(GoProgram::new);
  }

  /// Runs `go` to its end. Lines that `echo` accepts are shown while it runs.
  public Result run(Predicate<String> echo, String... arguments) throws IOException, InterruptedException {
    List<String> commandLine = new ArrayList<>(List.of(executable.toString()));
    commandLine.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(commandLine).directory(Repository.goModule().toFile());
    // the Go tests build the real programs with "go" from PATH
    builder.environment().merge("PATH", executable.getParent().toString(), (path, go) -> path + ":" + go);
    Process process = builder.redirectErrorStream(true).start();
    process.getOutputStream().close();
    List<String> lines = new ArrayList<>();
    try (BufferedReader output = process.inputReader()) {
      for (String line; (line = output.readLine()) != null; ) {
        lines.add(line);
        if (echo.test(line)) {
          System.out.println(line);
        }
      }
    } finally {
      process.destroy(); // only if reading has failed: at the end of its output it is ending anyway
    }
    return new Result(process.waitFor(), lines);
  }
}
