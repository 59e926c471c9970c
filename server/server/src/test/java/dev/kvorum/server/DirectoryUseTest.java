package dev.kvorum.server;

import static dev.kvorum.server.TestServer.withChannel;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.DefragmentRequest;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Disks;
import dev.kvorum.node.DataDirectory;
import dev.kvorum.node.DataDirectoryLock;
import dev.kvorum.testing.Await;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// Whole servers on directories as operators have them: in use, owned by another user, on a file system of their own.
class DirectoryUseTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @TempDir Path directory;

  private EtcdServer start(String... more) throws Exception {
    return TestServer.start(directory, more);
  }

  private CompletableFuture<EtcdServer> startBeside() {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return start();
          } catch (Exception e) {
            throw new CompletionException(e);
          }
        });
  }

  private static void put(ManagedChannel channel) {
    KVGrpc.newBlockingStub(channel).put(PutRequest.newBuilder().setKey(KEY).setValue(KEY).build());
  }

  private static void mustHaveKey(ManagedChannel channel) {
    assertThat(KVGrpc.newBlockingStub(channel).range(RangeRequest.newBuilder().setKey(KEY).build()).getKvsList())
        .singleElement()
        .satisfies(kv -> assertThat(kv.getValue()).isEqualTo(KEY));
  }

  /// Done with the first line of `speaker` that begins with `message`.
  private static CompletableFuture<ILoggingEvent> told(Class<?> speaker, String message) {
    CompletableFuture<ILoggingEvent> told = new CompletableFuture<>();
    Logger logger = (Logger) LoggerFactory.getLogger(speaker);
    AppenderBase<ILoggingEvent> listener =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent line) {
            if (line.getMessage().startsWith(message)) {
              told.complete(line);
              logger.detachAppender(this);
            }
          }
        };
    listener.start();
    logger.addAppender(listener);
    return told;
  }

  /// Runs `during` once a server has said that it waits.
  private void whileOneWaits(CheckedRunnable during) throws Exception {
    CompletableFuture<ILoggingEvent> waits = told(DataDirectoryLock.class, "db file is flocked by another process");
    CompletableFuture<EtcdServer> second = startBeside();
    try {
      waits.get(30, TimeUnit.SECONDS);
      assertThat(second).isNotDone();
      during.run();
      withChannel(second.get(30, TimeUnit.SECONDS), DirectoryUseTest::mustHaveKey);
    } finally {
      second.thenAccept(EtcdServer::stop).get(30, TimeUnit.SECONDS);
    }
  }

  @FunctionalInterface
  private interface CheckedRunnable {
    void run() throws Exception;
  }

  @Test
  void aSecondServerWaitsAndTakesOver() throws Exception {
    EtcdServer first = start();
    Path unfinished = Files.createFile(directory.resolve("data/member/snap/db.tmp.0"));
    whileOneWaits(
        () -> {
          withChannel(first, DirectoryUseTest::put);
          assertThat(unfinished).as("what the first may be about to finish").exists();
          first.stop();
        });
  }

  @Test
  void aServerWaitsForAToolToo() throws Exception {
    EtcdServer before = start();
    withChannel(before, DirectoryUseTest::put);
    before.stop();
    DiskFile read = Disks.ofThisMachine().open(directory.resolve("data/member/snap/db"), Disk.OpenMode.READ);
    assertThat(read.tryFlock(false)).isTrue();
    whileOneWaits(read::close);
  }

  @Test
  void aDirectoryThatOthersMayReadIsToldOf() throws Exception {
    Files.createDirectory(
        directory.resolve("data"), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
    CompletableFuture<ILoggingEvent> warning = told(DataDirectory.class, "check file permission");
    start().stop();
    assertThat(warning).isDone();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "only the Linux disk gives files away")
  void whatRootWritesInSomebodysDirectoryIsTheirs() throws Exception {
    assumeTrue(Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0), "only root can give files away");
    Path data = Files.createDirectory(directory.resolve("data"));
    Files.setAttribute(data, "unix:uid", 1234);
    EtcdServer server = start("--snapshot-count=1");
    withChannel(
        server,
        channel -> {
          put(channel);
          MaintenanceGrpc.newBlockingStub(channel).defragment(DefragmentRequest.getDefaultInstance());
          put(channel);
        });
    server.stop();
    try (Stream<Path> all = Files.walk(data)) {
      assertThat(all).hasSizeGreaterThan(5).allSatisfy(path -> assertThat(ownerOf(path)).isEqualTo(1234));
    }
  }

  private static Object ownerOf(Path path) {
    try {
      return Files.getAttribute(path, "unix:uid");
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void aLogMayHaveAFileSystemOfItsOwn() throws Exception {
    Path mount = Files.createDirectory(directory.resolve("wal"));
    // through env, so that a missing program is a failed mount
    boolean mounted = run("env", "mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", mount.toString());
    try {
      Files.createDirectory(mount.resolve("lost+found"));
      Files.createFile(mount.resolve("stray"));
      EtcdServer first = start("--wal-dir=" + mount);
      withChannel(first, DirectoryUseTest::put);
      first.stop();
      EtcdServer second = start("--wal-dir=" + mount);
      withChannel(second, DirectoryUseTest::mustHaveKey);
      second.stop();
      assertThat(mount.resolve("stray")).exists();
    } finally {
      // a worker may still be tidying up the segment that it was preparing
      if (mounted) {
        Await.until("no file is left open", () -> run("umount", mount.toString()));
      }
    }
    assumeTrue(mounted, "mount or the right to use it is missing; a plain directory was taken instead");
  }

  private static boolean run(String... words) throws IOException, InterruptedException {
    return new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start().waitFor()
        == 0;
  }
}
