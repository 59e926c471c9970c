package dev.kvorum.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.net.NameCache;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Tier;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.Security;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Looks names up in a process of its own: the cache is the process's.
class NameCacheTest {
  /// How long a change may take to be seen. The long tier allows less than the JVM's shortest default, which is 10 s.
  private static final int SECONDS_MAX = Tier.current() == Tier.LONG ? 8 : 60;

  @TempDir Path directory;

  /// Says where `peer.test` leads, and says it again whenever that changes.
  static final class Lookups {
    public static void main(String[] words) {
      NameCache.forgetSoon();
      System.out.println(Security.getProperty("networkaddress.cache.ttl"));
      System.out.println(Security.getProperty("networkaddress.cache.negative.ttl"));
      long nanosMax = TimeUnit.SECONDS.toNanos(Long.parseLong(words[0]));
      String before = "";
      long changed = System.nanoTime();
      while (System.nanoTime() - changed < nanosMax) {
        String address = address();
        if (!address.equals(before)) {
          System.out.println(address);
          before = address;
          changed = System.nanoTime();
        }
        Await.pause(1_000_000);
      }
    }

    private static String address() {
      try {
        return InetAddress.getByName("peer.test").getHostAddress();
      } catch (UnknownHostException e) {
        return "nowhere";
      }
    }
  }

  @Test
  void aMemberIsFoundSoonWhereverItsNameLeads() throws Exception {
    Path hosts = Files.createFile(directory.resolve("hosts"));
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1", "-Djdk.net.hosts.file=" + hosts, "-cp", classPath(), Lookups.class.getName(),
                Integer.toString(SECONDS_MAX))
            .redirectErrorStream(true)
            .start();
    try (BufferedReader said = process.inputReader()) {
      assertThat(said.readLine()).as("seconds for which an address is cached").isEqualTo("1");
      assertThat(said.readLine()).as("seconds for which a failed lookup is cached").isEqualTo("1");
      assertThat(said.readLine()).isEqualTo("nowhere");
      replace(hosts, "127.0.0.1 peer.test\n");
      assertThat(said.readLine()).isEqualTo("127.0.0.1");
      replace(hosts, "127.0.0.2 peer.test\n");
      assertThat(said.readLine()).isEqualTo("127.0.0.2");
    } finally {
      process.destroyForcibly();
    }
  }

  /// A lookup must never find the file empty.
  private void replace(Path file, String text) throws IOException {
    Files.move(Files.writeString(directory.resolve("next"), text), file, StandardCopyOption.ATOMIC_MOVE);
  }

  private static String classPath() {
    return Stream.of(NameCache.class, Lookups.class, Await.class)
        .map(type -> URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()).getPath())
        .collect(Collectors.joining(File.pathSeparator));
  }
}
