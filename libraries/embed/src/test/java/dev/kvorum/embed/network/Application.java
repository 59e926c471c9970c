package dev.kvorum.embed.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Loops;
import dev.kvorum.env.ThreadLoops;
import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.StartRequest;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;

/// The program around the sockets under test. It provides their threads, and notices what they leave in the process.
final class Application {
  static final String ANY_PORT = "http://127.0.0.1:0";

  final Loops loops = new ThreadLoops(1);
  final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
  private final Map<Object, Object> properties = properties();
  private final Provider[] providers = Security.getProviders();
  private final Set<String> descriptors = networkDescriptors();

  ThreadFactory threads(String kind) {
    return task -> {
      Thread thread = Thread.ofPlatform().daemon().name(kind).unstarted(task);
      thread.setUncaughtExceptionHandler((failed, cause) -> failures.add(cause));
      threads.add(thread);
      return thread;
    };
  }

  List<String> threadKinds() {
    return threads.stream().map(Thread::getName).toList();
  }

  /// A member on free ports, without syncs. Later flags replace earlier ones.
  static ServerConfig config(Path directory, String... flags) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "--name=m", "--data-dir=" + directory, "--listen-client-urls=" + ANY_PORT,
                "--advertise-client-urls=" + ANY_PORT, "--listen-peer-urls=" + ANY_PORT,
                "--initial-advertise-peer-urls=" + ANY_PORT, "--unsafe-no-fsync"));
    words.addAll(List.of(flags));
    StartRequest request = Arguments.read("etcd", words, Map.of(), () -> "");
    assertThat(request).isInstanceOf(StartRequest.Serve.class);
    return ((StartRequest.Serve) request).config();
  }

  /// @param body posted unless it is empty
  /// @return the whole response
  static String http(URI url, String path, String body) throws IOException {
    try (Socket socket = new Socket(url.getHost(), url.getPort())) {
      socket.setSoTimeout(30_000);
      String request =
          "%s %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(body.isEmpty() ? "GET" : "POST", path, body.length(), body);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  /// It does not wait: `close` must have waited.
  void assertNothingIsLeft() {
    assertThat(threads).noneMatch(Thread::isAlive);
    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> !threadsBefore.contains(thread))
        .extracting(Thread::getName)
        .noneMatch(name -> name.matches("globalEventExecutor.*|lookup.*|handshakes.*|debug-page|dial-.*"));
    assertThat(networkDescriptors()).isSubsetOf(descriptors);
    assertThat(properties()).isEqualTo(properties);
    assertThat(Security.getProviders()).isEqualTo(providers);
    assertThat(failures).isEmpty();
  }

  private static Map<Object, Object> properties() {
    TimeZone.getDefault(); // the JDK sets `user.timezone` at the first call
    return Map.copyOf(System.getProperties());
  }

  /// The selectors and TCP sockets of this process. The JDK keeps one unix socket for itself. Empty on other
  /// systems than Linux, where only the other leftovers are checked.
  private static Set<String> networkDescriptors() {
    Set<String> found = new HashSet<>();
    if (!OS.LINUX.isCurrentOs()) {
      return found;
    }
    try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
      String unix = Files.readString(Path.of("/proc/self/net/unix"));
      for (Path descriptor : all.toList()) {
        String target = targetOf(descriptor);
        boolean isTcp = target.startsWith("socket:") && !unix.contains(" " + target.replaceAll("\\D", ""));
        if (isTcp || target.contains("eventpoll")) {
          found.add(descriptor.getFileName() + " " + target);
        }
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return found;
  }

  private static String targetOf(Path descriptor) throws IOException {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (NoSuchFileException closedMeanwhile) {
      return "";
    }
  }
}
