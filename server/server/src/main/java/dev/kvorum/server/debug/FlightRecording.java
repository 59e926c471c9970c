package dev.kvorum.server.debug;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import org.jspecify.annotations.Nullable;

/// A JFR recording of some seconds, which replaces Go's profiles and traces. One at a time.
final class FlightRecording {
  /// Older events go first.
  private static final long BYTES_MAX = 32L << 20;

  /// Command lines, variables and the texts of exceptions may hold passwords, and the page needs no authentication.
  private static final List<String> INDISCREET =
      List.of(
          "jdk.InitialEnvironmentVariable", "jdk.InitialSystemProperty", "jdk.JVMInformation", "jdk.SystemProcess",
          "jdk.ProcessStart", "jdk.JavaAgent", "jdk.NativeAgent", "jdk.JavaExceptionThrow");

  private static final AtomicBoolean UNDERWAY = new AtomicBoolean();

  private final String settings;
  private final long seconds;
  private final CountDownLatch givenUp = new CountDownLatch(1);

  /// @param settings `profile`, or `default` for what costs less
  FlightRecording(String settings, long seconds) {
    this.settings = settings;
    this.seconds = seconds;
  }

  /// Takes as long as the recording.
  ///
  /// @return its file's bytes; null while another is under way
  byte @Nullable [] take() throws IOException, InterruptedException {
    if (!UNDERWAY.compareAndSet(false, true)) {
      return null;
    }
    Path file = Files.createTempFile("etcd-", ".jfr");
    try (Recording recording = new Recording(Configuration.getConfiguration(settings))) {
      INDISCREET.forEach(recording::disable);
      recording.setMaxSize(BYTES_MAX);
      recording.setMaxAge(Duration.ofSeconds(seconds + 1));
      recording.start();
      givenUp.await(seconds, TimeUnit.SECONDS);
      recording.stop();
      recording.dump(file);
      return Files.readAllBytes(file);
    } catch (ParseException e) {
      throw new IOException("the JVM has no settings called " + settings, e);
    } finally {
      Files.deleteIfExists(file);
      UNDERWAY.set(false);
    }
  }

  /// Cancels the recording, because its client has gone.
  void giveUp() {
    givenUp.countDown();
  }
}
