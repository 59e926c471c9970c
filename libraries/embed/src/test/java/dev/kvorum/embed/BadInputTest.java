package dev.kvorum.embed;

import static dev.kvorum.embed.KvorumTest.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class BadInputTest {
  @RegisterExtension final Leftovers leftovers = new Leftovers();

  private static void assertRefused(UnaryOperator<Kvorum.Builder> settings, String... texts) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> settings.apply(Kvorum.builder()).start())
        .withMessageContainingAll(texts);
  }

  @Test
  void badValuesAreRefusedAsEtcdRefusesThem() {
    assertRefused(b -> b.flag("max-txn-opps", "1"), "max-txn-opps", "max-txn-ops");
    assertRefused(b -> b.flag("max-txn-ops", "many"), "max-txn-ops", "many");
    assertRefused(b -> b.electionTimeout(Duration.ofMillis(200)), "should be at least as 5 times");
    assertRefused(b -> b.heartbeatInterval(Duration.ofNanos(1_500_000)), "whole milliseconds");
    assertRefused(b -> b.flag("--name", "a"), "without dashes");
    assertRefused(b -> b.name(""), "name");
    assertRefused(b -> b.name("a,b"), "name", "a,b");
    assertRefused(b -> b.members(0), "from 1 to 15");
    assertRefused(b -> b.memoryBytes(1 << 20), "at least");
  }

  @Test
  void aMissingFileIsNamedWithTheReason(@TempDir Path directory) {
    Path key = directory.resolve("key.pem");
    assertThatThrownBy(Kvorum.builder().flag("auth-token", "jwt,sign-method=RS256,priv-key=" + key)::start)
        .isInstanceOf(KvorumException.class)
        .hasMessageContainingAll(key.toString(), "no such file");
  }

  @Test
  void flagsOfTheProcessAreRefused() {
    assertRefused(b -> b.flag("log-level", "debug"), "log-level", "application's logging");
    assertRefused(b -> b.flag("memory-mlock", "true"), "whole process");
    assertRefused(b -> b.flag("enable-distributed-tracing", "true"), "not available");
    assertRefused(b -> b.flag("cluster-commands", "true"), "not available");
  }

  @Test
  void contradictionsAreNamed(@TempDir Path directory) {
    String url = "http://127.0.0.1:0";
    assertRefused(b -> b.members(3).name("a"), "name", "members(3)");
    assertRefused(b -> b.members(3).dataDir(directory).listenPeerUrls(url), "listen-peer-urls", "members(3)");
    assertRefused(b -> b.manualClock().listenClientUrls(url), "listen-client-urls", "manualClock()");
    assertRefused(b -> b.listenPeerUrls(url), "listen-peer-urls", "dataDir");
    assertRefused(b -> b.flag("cert-file", "server.pem"), "cert-file", "listen-client-urls");
    assertRefused(b -> b.quotaBackendBytes(1L << 30), "quota-backend-bytes", "memoryBytes");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aDirectoryWithAnotherNumberOfMembersIsRefusedUnchanged(@TempDir Path three, @TempDir Path one) {
    Kvorum.builder().members(3).dataDir(three).start().close();
    Kvorum.builder().dataDir(one).start().close();
    assertOfAnotherCluster(Kvorum.builder().dataDir(three));
    assertOfAnotherCluster(Kvorum.builder().members(5).dataDir(three));
    assertOfAnotherCluster(Kvorum.builder().members(3).dataDir(one));
    assertOfAnotherCluster(Kvorum.builder().dataDir(three.resolve("member-2")));
    assertThat(three.toFile().list()).containsExactlyInAnyOrder("member-1", "member-2", "member-3");
    assertThat(one.toFile().list()).containsExactly("member");
    Kvorum.builder().members(3).dataDir(three).start().close();
  }

  private static void assertOfAnotherCluster(Kvorum.Builder builder) {
    assertThatThrownBy(builder::start).isInstanceOf(KvorumException.class).hasMessageContaining("another cluster");
  }

  @Test
  void aFailedStartOfTheLastMemberEndsTheOthers(@TempDir Path directory) throws Exception {
    for (String member : List.of("member-1", "member-2", "member-3")) {
      Files.createDirectory(directory.resolve(member));
    }
    Path obstacle = Files.writeString(directory.resolve("member-3/member"), "a file");
    assertThatThrownBy(Kvorum.builder().members(3).dataDir(directory)::start)
        .isInstanceOf(KvorumException.class)
        .hasMessageContaining("member-3");
    Files.delete(obstacle);
    Kvorum.builder().members(3).dataDir(directory).start().close();
  }

  @Test
  void anInterruptAtAnyMomentOfAStartLeavesAUsableDirectory(@TempDir Path parent) throws Exception {
    for (int files = 0; files < 4; files++) {
      Path directory = parent.resolve("data" + files);
      Path moment = directory.resolve(new String[] {"..", "member", "member/snap/db", "member/wal"}[files]).normalize();
      CountDownLatch interrupted = new CountDownLatch(1);
      CompletableFuture<Boolean> keptInterrupt = new CompletableFuture<>();
      Thread starter = new Thread(() -> keptInterrupt.complete(startUntilInterrupted(directory, interrupted)));
      starter.start();
      while (!Files.exists(moment) && starter.isAlive()) {
        Thread.onSpinWait();
      }
      starter.interrupt();
      interrupted.countDown();
      starter.join();
      assertThat(keptInterrupt).isCompletedWithValue(true);
      try (Kvorum etcd = Kvorum.builder().dataDir(directory).start()) {
        etcd.client().keys().put("k", "v");
        assertThat(value(etcd.client(), "k")).isEqualTo("v");
      }
    }
  }

  /// The start may win the race. @return whether the interrupt is pending afterwards
  private static boolean startUntilInterrupted(Path directory, CountDownLatch interrupted) {
    try (Kvorum etcd = Kvorum.builder().dataDir(directory).start()) {
      while (interrupted.getCount() > 0) {
        Thread.onSpinWait();
      }
    } catch (KvorumException e) {
      assertThat(e).hasMessage("interrupted while waiting to start").hasCauseInstanceOf(InterruptedException.class);
    }
    return Thread.interrupted();
  }
}
