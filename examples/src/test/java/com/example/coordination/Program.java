package com.example.coordination;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.Etcd;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.recipes.Mutex;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An example in its own JVM.
final class Program implements AutoCloseable {
  private final Process process;
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

  Program(EtcdMember member, String... args) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC", "-cp", classPath(), Main.class.getName());
    builder.command().addAll(List.of(args));
    builder.environment().put("ETCDCTL_ENDPOINTS", member.endpoint().toString());
    process = builder.redirectErrorStream(true).start();
    new Thread(() -> process.inputReader().lines().forEach(lines::add)).start();
  }

  /// Only the two libraries, as in `examples/start`.
  private static String classPath() {
    return Stream.of(Main.class, Etcd.class, Mutex.class)
        .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
        .map(location -> Path.of(URI.create(location.toString())).toString())
        .collect(Collectors.joining(File.pathSeparator));
  }

  /// Skips the output up to the next line that contains `text`.
  void expect(String text) throws InterruptedException {
    List<String> seen = new ArrayList<>();
    String line;
    do {
      line = lines.poll(60, TimeUnit.SECONDS);
      assertNotNull(line, () -> "expected \"" + text + "\" in " + seen);
      seen.add(line);
    } while (!line.contains(text));
  }

  /// Sends SIGTERM, which a JVM handles like Ctrl-C.
  void stop() throws InterruptedException {
    process.toHandle().destroy();
    assertTrue(process.waitFor(60, TimeUnit.SECONDS));
  }

  @Override
  public void close() {
    process.toHandle().destroyForcibly();
  }
}
