package dev.kvorum.interop.spring;

import dev.kvorum.rig.ChildProcess;
import dev.kvorum.rig.Commands;
import dev.kvorum.testing.Repository;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One process of a fat jar of `examples/spring-cloud`, on Java 17.
final class ExampleService extends ChildProcess {
  static final int TTL_SECONDS = 5;

  private static final Path EXAMPLE = Repository.root().resolve("examples/spring-cloud");
  private static final String JDK = Commands.run(Repository.root().resolve(".ci/find-jdk").toString(), "17").strip();

  /// One run of the leader's job.
  record Run(String instance, Instant begin, Instant end) {}

  private @Nullable Instant killed;

  /// Launches the process, and does not wait.
  ExampleService(String service, String name, Path directory, String endpoints, String... more) {
    super(name, directory.resolve(name + ".log"));
    Stream<String> command =
        Stream.of(
            JDK + "/bin/java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m", "-jar",
            EXAMPLE.resolve(service + "/target/" + service + ".jar").toString(), "--etcd.endpoints=" + endpoints,
            "--server.address=127.0.0.1", "--server.port=0", "--etcd.leader.id=" + name, "--recalculation.pause=50ms",
            "--etcd.leader.ttl=" + TTL_SECONDS + "s", "--etcd.discovery.ttl=" + TTL_SECONDS + "s");
    launch(Stream.concat(command, Stream.of(more)).toList(), Map.of());
  }

  static void build(boolean isBoot3) {
    String pom = EXAMPLE.resolve("pom.xml").toString();
    String profile = isBoot3 ? "-Pboot-3" : "-P!boot-3";
    Commands.run("env", "JAVA_HOME=" + JDK, "mvn", "-B", "-q", "-f", pom, profile, "clean", "package");
  }

  /// Waits until the application has started, which needs no registration.
  URI url(String path) {
    awaitOutput("Application in ");
    return URI.create("http://127.0.0.1:" + output().replaceFirst("(?s).*started on port (\\d+).*", "$1") + path);
  }

  /// Waits until the instance is registered.
  int port() {
    awaitOutput("in etcd, at 127.0.0.1:");
    return Integer.parseInt(output().replaceFirst("(?s).*in etcd, at 127.0.0.1:(\\d+).*", "$1"));
  }

  @Override
  public void kill() {
    super.kill();
    killed = Objects.requireNonNullElseGet(killed, Instant::now);
  }

  /// By the log of the ended process. A run that a kill has cut short ends with the process.
  List<Run> runs() {
    List<Run> runs = new ArrayList<>();
    Instant begin = null;
    for (String line : output().lines().filter(each -> each.contains(": Recalculation ")).toList()) {
      Instant time = OffsetDateTime.parse(line.substring(0, line.indexOf(' '))).toInstant();
      if (begin != null) {
        runs.add(new Run(name(), begin, time));
      }
      begin = line.endsWith("begins") ? time : null;
    }
    if (begin != null) {
      runs.add(new Run(name(), begin, Objects.requireNonNull(killed, name() + " has left a run unfinished")));
    }
    return runs;
  }
}
