package dev.kvorum.sim.mutant;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/// A JVM that runs a [Search]. It starts at its first use, and again after a mutant has made a run endless.
/// Owned by one thread at a time.
final class SearchProcess implements AutoCloseable {
  /// How much longer than its limit a search may take, because it ends only between two seeds.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final Path root;
  private @Nullable Process process;

  /// @param judge the check that has found the mutant, or null
  /// @param seeds how many were played, including the one with the finding; 0 if a run did not end
  record Verdict(@Nullable String judge, long seeds) {
    boolean isFound() {
      return judge != null;
    }
  }

  /// @param root of the sources
  SearchProcess(Path root) {
    this.root = root;
  }

  /// Plays seeds from `start` on, until a check fails that passes without the mutant.
  Verdict search(Planted planted, long start, long seedsMax, double minutes) throws IOException {
    Process jvm = process == null ? start() : process;
    process = jvm;
    long timeoutNanos = (long) (minutes * 6e10);
    String request = start + "\t" + seedsMax + "\t" + timeoutNanos + "\t" + planted.directory() + "\n";
    jvm.outputWriter(StandardCharsets.UTF_8).append(request).flush();

    CompletableFuture<String> answer = new CompletableFuture<>();
    Thread.startVirtualThread(() -> answer.complete(readVerdict(jvm)));
    String verdict = answer.completeOnTimeout(null, timeoutNanos + GRACE_NANOS, TimeUnit.NANOSECONDS).join();
    if (verdict == null) {
      close();
      return new Verdict(null, 0);
    }
    if (verdict.isEmpty()) {
      throw new IllegalArgumentException("the simulator broke off");
    }
    String[] words = verdict.split("\t");
    return new Verdict(words.length > 2 ? words[2] : null, Long.parseLong(words[1]));
  }

  /// Empty if the JVM has ended.
  private static String readVerdict(Process jvm) {
    return jvm.inputReader().lines().filter(line -> line.startsWith(Search.VERDICT)).findFirst().orElse("");
  }

  private Process start() throws IOException {
    Path agent = Files.createTempFile(root.resolve("tests/sim/target"), "agent-", ".jar");
    agent.toFile().deleteOnExit();
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", Search.class.getName());
    manifest.getMainAttributes().putValue("Can-Redefine-Classes", "true");
    new JarOutputStream(Files.newOutputStream(agent), manifest).close();
    return new ProcessBuilder(
            ProcessHandle.current().info().command().orElse("java"),
            "@" + root.resolve("tests/sim/jvm.options"),
            "-XX:+UseSerialGC",
            "-Xms1g",
            "-Xmx1g",
            "-javaagent:" + agent,
            "-cp",
            Planted.CLASS_PATH,
            Search.class.getName())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  @Override
  public void close() {
    if (process != null) {
      process.toHandle().destroyForcibly();
      process = null;
    }
  }
}
