package dev.kvorum.proxy;

import dev.kvorum.api.net.Addresses;
import dev.kvorum.api.net.ConnectRace;
import dev.kvorum.api.net.HttpProxy;
import dev.kvorum.api.net.NameCache;
import io.grpc.EquivalentAddressGroup;
import io.grpc.HttpConnectProxiedSocketAddress;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A host that the proxy reaches with grpc-java, resolved as etcd's client resolves it.
///
/// grpc-java's own resolver refuses a name with an underscore and an empty host, keeps addresses for 30 s, and ignores
/// `HTTPS_PROXY`.
///
/// @param host a name or an address, without brackets; empty for this machine
/// @param proxy null for a direct connection
record GrpcTarget(String host, int port, @Nullable HttpProxy proxy) {
  private static final String SCHEME = "kvorum-host";
  private static final NameResolver.Args.Key<GrpcTarget> TARGET = NameResolver.Args.Key.create(SCHEME);
  private static final int PROBE_MILLIS = 5_000;

  static {
    NameResolverRegistry.getDefaultRegistry().register(new Provider());
  }

  /// With the proxy that the environment names.
  static GrpcTarget of(String host, int port) {
    return new GrpcTarget(host, port, HttpProxy.forGrpc(System.getenv(), host, port));
  }

  NettyChannelBuilder channelBuilder() {
    return NettyChannelBuilder.forTarget(SCHEME + ":///target").setNameResolverArg(TARGET, this);
  }

  /// Blocks.
  private List<SocketAddress> resolve() throws UnknownHostException {
    if (proxy == null) {
      return List.copyOf(addressesOf(host, port));
    }
    List<SocketAddress> tunnels = new ArrayList<>();
    for (InetSocketAddress address : addressesOf(proxy.host(), proxy.port())) {
      tunnels.add(
          HttpConnectProxiedSocketAddress.newBuilder()
              .setProxyAddress(address)
              .setTargetAddress(InetSocketAddress.createUnresolved(host, port))
              .setUsername(proxy.user())
              .setPassword(proxy.user() == null ? null : proxy.password())
              .build());
    }
    return tunnels;
  }

  /// grpc-java tries one address after another. So an address that answers is found first, and is put at the front.
  private static List<InetSocketAddress> addressesOf(String host, int port) throws UnknownHostException {
    List<InetAddress> addresses = Addresses.interleave(NameCache.addressesOf(host));
    if (addresses.size() > 1) {
      ConnectRace.Attempt attempt = (socket, to) -> socket.connect(new InetSocketAddress(to, port), PROBE_MILLIS);
      try (Socket probe = ConnectRace.run(addresses, attempt)) {
        addresses.remove(probe.getInetAddress());
        addresses.addFirst(probe.getInetAddress());
      } catch (IOException e) {
        // the channel's own attempts report why no address answers
      }
    }
    return addresses.stream().map(address -> new InetSocketAddress(address, port)).toList();
  }

  private static final class Provider extends NameResolverProvider {
    @Override
    public @Nullable NameResolver newNameResolver(URI uri, NameResolver.Args arguments) {
      GrpcTarget target = arguments.getArg(TARGET);
      return target == null || !SCHEME.equals(uri.getScheme()) ? null : new Resolver(target, arguments);
    }

    @Override
    public String getDefaultScheme() {
      return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    /// The lowest, so that targets without a scheme keep their resolver.
    @Override
    protected int priority() {
      return 0;
    }
  }

  private static final class Resolver extends NameResolver {
    private final GrpcTarget target;
    private final Args arguments;
    private final AtomicBoolean resolving = new AtomicBoolean();
    private @Nullable Listener2 listener;

    Resolver(GrpcTarget target, Args arguments) {
      this.target = target;
      this.arguments = arguments;
    }

    @Override
    public String getServiceAuthority() {
      return Addresses.join(target.host.isEmpty() ? "localhost" : target.host, target.port);
    }

    @Override
    public void start(Listener2 started) {
      listener = started;
      refresh();
    }

    /// The channel calls it whenever a connection has failed or ended.
    @Override
    public void refresh() {
      Listener2 waiting = Objects.requireNonNull(listener);
      if (resolving.compareAndSet(false, true)) {
        Thread.ofPlatform().daemon().name("lookup-" + target.host).start(() -> answer(waiting));
      }
    }

    private void answer(Listener2 waiting) {
      ResolutionResult result = ResolutionResult.newBuilder().setAddressesOrError(addresses()).build();
      arguments.getSynchronizationContext()
          .execute(
              () -> {
                resolving.set(false);
                waiting.onResult2(result);
              });
    }

    private StatusOr<List<EquivalentAddressGroup>> addresses() {
      try {
        return StatusOr.fromValue(List.of(new EquivalentAddressGroup(target.resolve())));
      } catch (UnknownHostException | RuntimeException e) {
        return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription("dial tcp: lookup " + e.getMessage()));
      }
    }

    @Override
    public void shutdown() {}
  }
}
