package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.StartRequest;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Tier;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Whole servers in this process, on free ports of the loopback.
public final class TestServer {
  private static final String ANY_PORT = "http://127.0.0.1:0";

  private TestServer() {}

  /// Syncs only in the long tier: a sync that takes a second makes a leader resign.
  ///
  /// @param more flags
  public static ServerConfig config(Path directory, String... more) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "--name=m", "--data-dir=" + directory.resolve("data"), "--listen-client-urls=" + ANY_PORT,
                "--advertise-client-urls=" + ANY_PORT, "--listen-peer-urls=" + ANY_PORT,
                "--initial-advertise-peer-urls=" + ANY_PORT, "--unsafe-no-fsync=" + (Tier.current() != Tier.LONG)));
    words.addAll(List.of(more));
    return parse(words.toArray(String[]::new));
  }

  /// The configuration that these flags give without any others.
  public static ServerConfig parse(String... words) {
    StartRequest request = Arguments.read("etcd", List.of(words), Map.of(), () -> "");
    assertThat(request).isInstanceOf(StartRequest.Serve.class);
    return ((StartRequest.Serve) request).config();
  }

  public static EtcdServer start(Path directory, String... more) throws Exception {
    return start(config(directory, more));
  }

  static EtcdServer start(ServerConfig config) throws Exception {
    return serve(EtcdServer.start(config, (what, cause) -> {}));
  }

  /// Starts a server with other resources than those of this process.
  ///
  /// @param stallNanos how long a large answer waits for a client that does not read
  static EtcdServer start(ServerConfig config, SharedResources shared, long stallNanos) throws Exception {
    return serve(EtcdServer.start(config, (what, cause) -> {}, shared, stallNanos));
  }

  /// Serves clients once the server is ready.
  static EtcdServer serve(EtcdServer server) throws Exception {
    server.whenReady().get(30, TimeUnit.SECONDS);
    server.serveClients();
    return server;
  }

  /// Serves clients once the members have a leader. The first member campaigns at once, which saves the wait for an
  /// election timeout. Some streams between the members may not be open yet.
  static void serveAll(Collection<EtcdServer> servers) throws Exception {
    Member first = servers.iterator().next().member();
    Await.until(
        "an election",
        () -> {
          first.campaignIfLeaderless();
          return first.hasLeader();
        });
    for (EtcdServer server : servers) {
      serve(server);
    }
  }

  /// Stops a server whose clients have left, after it has released all their memory.
  static void stopWhenIdle(EtcdServer server) throws Exception {
    Await.until("all memory is released", () -> server.member().memory().usedBytes() == 0);
    server.stop();
  }

  static ManagedChannel channel(EtcdServer server) {
    return NettyChannelBuilder.forAddress(server.clientAddresses().getFirst()).usePlaintext().build();
  }

  static void withChannel(EtcdServer server, Consumer<ManagedChannel> use) throws InterruptedException {
    ManagedChannel channel = channel(server);
    try {
      use.accept(channel);
    } finally {
      channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }
  }

  /// Puts without a connection.
  public static void put(Member member, Bytes key, Bytes value) throws Exception {
    CompletableFuture<Encoded> done = new CompletableFuture<>();
    member.kv().put(Request.Put.of(key, value), Caller.LOCAL, Reply.of(done::complete, done::completeExceptionally));
    done.get(30, TimeUnit.SECONDS);
  }
}
