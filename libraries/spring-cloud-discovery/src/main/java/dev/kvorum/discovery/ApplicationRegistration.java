package dev.kvorum.discovery;

import java.net.InetAddress;
import java.net.URI;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/// This application as an instance of a service. Beans can add to its metadata until it is registered.
final class ApplicationRegistration implements Registration {
  private final DiscoveryProperties properties;
  private final Environment environment;
  private final String service;
  private final Supplier<String> host;
  private final Map<String, String> metadata = Collections.synchronizedMap(new LinkedHashMap<>());
  /// The part of the metadata that is from properties.
  private Map<String, String> configured = Map.of();

  ApplicationRegistration(DiscoveryProperties properties, Environment environment, InetUtils network) {
    String name =
        text(properties.serviceName()).orElse(environment.getProperty("spring.application.name", "application"));
    this.properties = properties;
    this.environment = environment;
    this.service = properties.normalizeServiceName() ? name.replaceAll("[^\\p{L}\\p{Nd}]+", "-") : name;
    this.host = SingletonSupplier.of(() -> findHost(network));
    updateMetadata();
  }

  /// Applies the changes of the properties since the last call, and leaves the entries of beans.
  synchronized void updateMetadata() {
    Map<String, String> next =
        new LinkedHashMap<>(
            Binder.get(environment)
                .bind("etcd.discovery.metadata", Bindable.mapOf(String.class, String.class))
                .orElseGet(Map::of));
    text(properties.instanceZone())
        .or(() -> text(environment.getProperty("spring.cloud.loadbalancer.zone")))
        .ifPresent(zone -> next.putIfAbsent("zone", zone));
    configured.keySet().stream().filter(name -> !next.containsKey(name)).forEach(metadata::remove);
    next.forEach((name, value) -> {
      if (!value.equals(configured.get(name))) {
        metadata.put(name, value);
      }
    });
    configured = next;
  }

  /// For the time when the web servers have started.
  void addManagementPort() {
    text(environment.getProperty("local.management.port"))
        .filter(port -> !port.equals(environment.getProperty("local.server.port")))
        .ifPresent(port -> metadata.putIfAbsent("management.port", port));
  }

  @Override
  public String getServiceId() {
    return service;
  }

  @Override
  public String getInstanceId() {
    return text(properties.instanceId()).orElseGet(() -> getHost() + ":" + getPort());
  }

  @Override
  public String getHost() {
    return host.get();
  }

  /// Zero until the web server has started, unless a port is configured.
  @Override
  public int getPort() {
    Integer configured = properties.port();
    return configured != null ? configured : environment.getProperty("local.server.port", Integer.class, 0);
  }

  @Override
  public boolean isSecure() {
    if (properties.scheme() != null) {
      return properties.scheme() == DiscoveryProperties.Scheme.HTTPS;
    }
    return environment.getProperty("server.ssl.enabled", Boolean.class, true)
        && Stream.of("bundle", "key-store", "certificate")
            .anyMatch(name -> StringUtils.hasText(environment.getProperty("server.ssl." + name)));
  }

  @Override
  public URI getUri() {
    return URI.create((isSecure() ? "https://" : "http://") + getHost() + ":" + getPort());
  }

  @Override
  public Map<String, String> getMetadata() {
    return metadata;
  }

  private String findHost(InetUtils network) {
    Optional<String> name = text(properties.hostname());
    if (!Optional.ofNullable(properties.preferIpAddress()).orElse(name.isEmpty())) {
      return name.orElseGet(() -> network.findFirstNonLoopbackHostInfo().getHostname());
    }
    String address = text(properties.ipAddress()).orElseGet(() -> findAddress(network).getHostAddress());
    return InstanceRecords.uriHost(address);
  }

  private InetAddress findAddress(InetUtils network) {
    return Optional.ofNullable(Binder.get(environment).bind("server.address", InetAddress.class).orElse(null))
        .filter(bound -> !bound.isAnyLocalAddress())
        .or(() -> Optional.ofNullable(network.findFirstNonLoopbackAddress()))
        .orElseThrow(() -> new IllegalStateException("This host has no IP address: set etcd.discovery.ip-address"));
  }

  private static Optional<String> text(@Nullable String value) {
    return Optional.ofNullable(value).map(String::strip).filter(text -> !text.isEmpty());
  }
}
