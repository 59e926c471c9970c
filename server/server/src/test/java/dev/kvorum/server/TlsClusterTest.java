package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.server.tls.TestAuthority;
import dev.kvorum.testing.Ports;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three members in this process that reach each other over TLS.
class TlsClusterTest {
  private static final int MEMBERS = 3;
  private static final long PATIENCE_SECONDS = 60;

  @TempDir Path directory;

  private final List<EtcdServer> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(EtcdServer::stop);
  }

  private void start(String... security) throws Exception {
    List<String> urls = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      urls.add("https://127.0.0.1:" + Ports.reserve());
    }
    String cluster = "m0=%s,m1=%s,m2=%s".formatted(urls.toArray());
    for (int i = 0; i < MEMBERS; i++) {
      List<String> flags =
          new ArrayList<>(
              List.of(
                  "--name=m" + i, "--listen-peer-urls=" + urls.get(i),
                  "--initial-advertise-peer-urls=" + urls.get(i), "--initial-cluster=" + cluster));
      flags.addAll(List.of(security));
      servers.add(
          EtcdServer.start(
              TestServer.config(directory.resolve("m" + i), flags.toArray(String[]::new)), (what, cause) -> {}));
    }
    TestServer.serveAll(servers);
  }

  /// Over a connection of its own, by any member.
  private void write(int number, NettyChannelBuilder to) throws InterruptedException {
    ByteString key = ByteString.copyFromUtf8("key-" + number);
    ManagedChannel channel = to.build();
    try {
      KVGrpc.KVBlockingStub kv =
          KVGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
      kv.put(PutRequest.newBuilder().setKey(key).setValue(key).build());
      assertThat(kv.range(RangeRequest.newBuilder().setKey(key).build()).getCount()).isEqualTo(1);
    } finally {
      channel.shutdownNow().awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
  }

  private NettyChannelBuilder member(int number) {
    return NettyChannelBuilder.forAddress(servers.get(number % MEMBERS).clientAddresses().getFirst());
  }

  @Test
  void certificatesOfTheirOwnAreEnoughForMembers() throws Exception {
    start("--peer-auto-tls");
    for (int i = 0; i < MEMBERS; i++) {
      write(i, member(i).usePlaintext());
    }
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private void trust(TestAuthority... authorities) throws Exception {
    Path all = Files.writeString(file("all"), "");
    for (TestAuthority authority : authorities) {
      Files.writeString(all, Files.readString(all) + Files.readString(authority.write(file("one"))));
    }
    Files.move(all, file("ca"), StandardCopyOption.ATOMIC_MOVE);
  }

  /// Every request comes over a connection of its own, so that there is a handshake at each moment.
  @Test
  void allCertificatesAndTheirAuthorityAreReplacedUnderLoadWithoutOneFailedRequest() throws Exception {
    TestAuthority old = new TestAuthority("old");
    trust(old);
    old.issue("member", "127.0.0.1").write(file("cert"), file("key"));
    start(
        "--peer-cert-file=" + file("cert"), "--peer-key-file=" + file("key"), "--peer-trusted-ca-file=" + file("ca"),
        "--peer-client-cert-auth", "--cert-file=" + file("cert"), "--key-file=" + file("key"),
        "--trusted-ca-file=" + file("ca"), "--client-cert-auth", "--listen-client-urls=https://127.0.0.1:0",
        "--advertise-client-urls=https://127.0.0.1:0");

    Load load = new Load(clientOf(old));
    load.await(10);
    TestAuthority next = new TestAuthority("next");
    trust(old, next);
    load.client = clientOf(old);
    load.await(10);
    next.issue("member", "127.0.0.1").write(file("cert"), file("key"));
    load.await(10);
    load.client = clientOf(next);
    load.await(10);
    trust(next);
    load.await(10);
    load.end();
  }

  /// Trusts the CAs that the members trust at this moment.
  private SslContext clientOf(TestAuthority authority) throws Exception {
    authority.issue("client").write(file("client"), file("client-key"));
    Path trusted = Files.copy(file("ca"), file("known"), StandardCopyOption.REPLACE_EXISTING);
    return GrpcSslContexts.forClient()
        .trustManager(trusted.toFile())
        .keyManager(file("client").toFile(), file("client-key").toFile())
        .build();
  }

  /// Writes and reads without a pause.
  private final class Load {
    volatile SslContext client;
    private volatile boolean enough;
    private final Semaphore written = new Semaphore(0);
    private final CompletableFuture<Void> ended;

    Load(SslContext client) {
      this.client = client;
      this.ended = CompletableFuture.runAsync(this::run, task -> Thread.ofPlatform().name("load").start(task));
    }

    private void run() {
      for (int i = 0; !enough; i++) {
        try {
          write(i, member(i).sslContext(client));
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
        written.release();
      }
    }

    void await(int more) throws Exception {
      written.drainPermits();
      while (!written.tryAcquire(more, 1, TimeUnit.SECONDS)) {
        assertThat(ended).isNotCompletedExceptionally();
      }
    }

    void end() throws Exception {
      enough = true;
      ended.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
  }
}
