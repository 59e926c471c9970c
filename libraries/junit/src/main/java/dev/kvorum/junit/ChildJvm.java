package dev.kvorum.junit;

import dev.kvorum.junit.ChildMessage.Kind;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A running [ChildMain]. All tests of this JVM share it, so that only the first cluster waits for a JVM to start.
final class ChildJvm {
  private static final long REPLY_TIMEOUT_SECONDS = 180;
  /// Options for the test JVM, such as a debugger's port or an agent, must not apply to the child.
  private static final List<String> OPTION_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");
  /// By the setting [ServerChoice#JAVA].
  private static final Map<@Nullable String, ChildJvm> SHARED = new HashMap<>();

  private final Path java;
  private final Process process;
  private final PrintStream requests;
  private final ProcessOutput errors;
  private final AtomicLong lastId = new AtomicLong();
  private final Map<Long, CompletableFuture<ChildMessage>> waiting = new ConcurrentHashMap<>();
  private volatile @Nullable String exitReport;

  private ChildJvm(Path java, Process process) {
    this.java = java;
    this.process = process;
    this.requests = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
    this.errors = new ProcessOutput("kvorum-junit-child-errors", process.getErrorStream(), ChildJvm::logOutput);
  }

  /// Replaces a child that has ended, so that one failure does not fail all later tests.
  static synchronized ChildJvm shared(@Nullable String javaSetting) {
    ChildJvm child = SHARED.get(javaSetting);
    if (child == null || !child.process.isAlive()) {
      child = start(JavaSearch.ofThisMachine().find(javaSetting));
      SHARED.put(javaSetting, child);
    }
    return child;
  }

  private static ChildJvm start(Path java) {
    ProcessBuilder builder =
        new ProcessBuilder(
            java.toString(), "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
            "-XX:+ExitOnOutOfMemoryError", "-XX:+DisplayVMOutputToStderr", "-XX:-UsePerfData",
            "-cp", ChildClassPath.find(), ChildJvm.class.getPackageName() + ".ChildMain");
    builder.environment().keySet().removeAll(OPTION_VARIABLES);
    try {
      ChildJvm child = new ChildJvm(java, builder.start());
      ProcessOutput replies =
          new ProcessOutput("kvorum-junit-child-replies", child.process.getInputStream(), child::receive);
      child.process.onExit().thenRun(() -> child.failWaiting(replies));
      return child;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start the child JVM: " + e.getMessage(), e);
    }
  }

  private static void logOutput(String line) {
    ApplicationLog.write(ApplicationLog.PROCESS_OUTPUT, Level.WARNING, "[child JVM] " + line);
  }

  private void receive(String line) {
    ChildMessage message = ChildMessage.parse(line).orElse(null);
    if (message == null) {
      logOutput(line);
    } else if (message.kind() == Kind.LOG) {
      List<String> values = message.values();
      ApplicationLog.write(values.get(0), Level.valueOf(values.get(1)), values.get(2));
    } else {
      CompletableFuture<ChildMessage> reply = waiting.remove(message.id());
      if (reply != null) {
        reply.complete(message);
      }
    }
  }

  private void failWaiting(ProcessOutput replies) {
    replies.awaitEnd();
    errors.awaitEnd();
    String report = "the child JVM " + java + " ended with status " + process.exitValue() + "\n" + errors.lastLines();
    exitReport = report;
    waiting.values().forEach(reply -> reply.completeExceptionally(new IllegalStateException(report)));
  }

  long newId() {
    return lastId.incrementAndGet();
  }

  /// The future fails only if the child ends.
  CompletableFuture<ChildMessage> send(Kind kind, List<String> values) {
    long id = newId();
    CompletableFuture<ChildMessage> reply = new CompletableFuture<>();
    waiting.put(id, reply);
    String report = exitReport;
    if (report != null) {
      waiting.remove(id);
      return CompletableFuture.failedFuture(new IllegalStateException(report));
    }
    requests.println(new ChildMessage(id, kind, values).toLine());
    return reply;
  }

  /// @throws IllegalArgumentException if the child threw one
  /// @throws IllegalStateException for any other failure
  List<String> await(CompletableFuture<ChildMessage> reply) {
    ChildMessage message;
    try {
      message = reply.get(REPLY_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the child JVM", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(exitReport);
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "the child JVM (process " + process.pid() + ") did not answer in " + REPLY_TIMEOUT_SECONDS + " s", e);
    }
    List<String> values = message.values();
    if (message.kind() == Kind.DONE) {
      return values;
    }
    Exception cause = new Exception("in the child JVM: " + values.get(2));
    cause.setStackTrace(new StackTraceElement[0]);
    throw values.get(0).equals(IllegalArgumentException.class.getName())
        ? new IllegalArgumentException(values.get(1), cause)
        : new IllegalStateException(values.get(1), cause);
  }
}
