package dev.kvorum.grpc;

import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.ServiceInstance;
import io.grpc.Attributes;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import java.net.InetAddress;
import java.net.URI;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Resolves `etcd:///service` to the instances that [dev.kvorum.recipes.ServiceRegistration] or Go's `naming/endpoints`
/// has registered. A channel follows the changes, and keeps its last addresses while etcd is unavailable. The resolver
/// does not check the health of an instance.
///
/// ```java
/// NameResolverRegistry.getDefaultRegistry().register(new EtcdNameResolverProvider(etcd));
/// ManagedChannel channel = Grpc.newChannelBuilder("etcd:///services/orders", InsecureChannelCredentials.create())
///     .defaultLoadBalancingPolicy("round_robin")
///     .build();
/// ```
///
/// The channel's authority is the percent-encoded service name, as in Go. If the servers' TLS certificates have another
/// name, pass that name to [io.grpc.ManagedChannelBuilder#overrideAuthority].
public final class EtcdNameResolverProvider extends NameResolverProvider {
  /// The attribute of each [io.grpc.EquivalentAddressGroup] that gives a load balancer the instance's ID and metadata.
  public static final Attributes.Key<ServiceInstance> INSTANCE = Attributes.Key.create("dev.kvorum.grpc.instance");

  private final Etcd etcd;
  private final String scheme;

  /// A provider for the scheme `etcd`.
  ///
  /// @param etcd must stay open while channels use the provider, which never closes the client
  public EtcdNameResolverProvider(Etcd etcd) {
    this(etcd, "etcd");
  }

  /// A provider for another scheme. An application with several etcd clusters needs one scheme for each.
  ///
  /// @throws IllegalArgumentException if `scheme` is not a URI scheme in lower case
  public EtcdNameResolverProvider(Etcd etcd, String scheme) {
    if (!scheme.matches("[a-z][a-z0-9+.-]*")) {
      throw new IllegalArgumentException("\"" + scheme + "\" is not a URI scheme in lower case");
    }
    this.etcd = Objects.requireNonNull(etcd, "etcd");
    this.scheme = scheme;
  }

  /// Returns a resolver, or null if the target has another scheme.
  ///
  /// @throws IllegalArgumentException if the target has no service name, or has a host, a query or a fragment
  @Override
  public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
    if (!scheme.equalsIgnoreCase(target.getScheme())) {
      return null;
    }
    return new EtcdNameResolver(etcd, ServiceTarget.parse(target), args, InetAddress::getAllByName);
  }

  @Override
  public String getDefaultScheme() {
    return scheme;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  /// The lowest priority, because the provider with the highest priority gets all targets that have no scheme.
  @Override
  protected int priority() {
    return 0;
  }
}
