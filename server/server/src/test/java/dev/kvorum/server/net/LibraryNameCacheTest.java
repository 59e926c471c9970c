package dev.kvorum.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.net.NameCache;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import java.io.File;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Looks names up as the client library does, in a JVM whose cache keeps every answer for ever.
@LongTier
class LibraryNameCacheTest {
  private static final String NOWHERE = "nowhere";

  @TempDir Path directory;

  /// The other JVM's resolver, which ignores case as the DNS does. Its `main` waits until each change is seen.
  public static final class Lookups extends InetAddressResolverProvider implements InetAddressResolver {
    private static volatile String current = NOWHERE;

    public static void main(String[] words) {
      for (String address : new String[] {NOWHERE, "127.0.0.1", "127.0.0.2"}) {
        current = address;
        Await.until(address, () -> seen().equals(address));
      }
    }

    private static String seen() {
      try {
        return NameCache.addressesOf("member.test")[0].getHostAddress();
      } catch (UnknownHostException e) {
        return NOWHERE;
      }
    }

    @Override
    public Stream<InetAddress> lookupByName(String host, LookupPolicy policy) throws UnknownHostException {
      if (current.equals(NOWHERE) || !host.equalsIgnoreCase("member.test")) {
        throw new UnknownHostException(host);
      }
      return Stream.of(InetAddress.ofLiteral(current));
    }

    @Override
    public String lookupByAddress(byte[] address) throws UnknownHostException {
      throw new UnknownHostException();
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
      return this;
    }

    @Override
    public String name() {
      return "test";
    }
  }

  @Test
  void aNameThatAppearsAndMovesIsFollowed() throws Exception {
    Path services = Files.createDirectories(directory.resolve("META-INF/services"));
    Files.writeString(services.resolve(InetAddressResolverProvider.class.getName()), Lookups.class.getName());
    Path forever =
        Files.writeString(
            directory.resolve("security"), "networkaddress.cache.ttl=-1\nnetworkaddress.cache.negative.ttl=-1\n");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djava.security.properties=" + forever, "-cp",
                directory + File.pathSeparator + System.getProperty("java.class.path"), Lookups.class.getName())
            .start();
    try {
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).isZero();
    } finally {
      process.destroyForcibly();
    }
  }
}
