package dev.kvorum.discovery;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.Assert;

/// The `etcd.discovery.*` properties.
///
/// @param enabled Whether to use etcd for registration and discovery.
/// @param root Prefix of the keys of all services. It may be empty.
/// @param order Position of etcd among several discovery clients. The lowest is asked first.
/// @param register Whether this application registers itself.
/// @param failFast Whether the start fails if the application cannot register, except in an outage with a cache file.
/// @param serviceName Name of this service, without a slash. The default is spring.application.name.
/// @param normalizeServiceName Whether to spell the service name as Consul does: my_service becomes my-service.
/// @param instanceId ID of this instance, unique within its service. The default is its host and port.
/// @param hostname Host name to register, instead of an IP address.
/// @param ipAddress IP address to register. The default is server.address, or that of the first network interface.
/// @param preferIpAddress Whether to register the IP address. The default is true unless a host name is set.
/// @param port Port to register. The default is that of the web server. Set it to register without a web server.
/// @param scheme Scheme for calls to this instance, http or https. The default follows server.ssl.
/// @param instanceZone Zone of this instance. The default is spring.cloud.loadbalancer.zone.
/// @param metadata Metadata to register.
/// @param ttl Time after which etcd removes an instance that has died.
/// @param shutdownDelay Time between the end of the registration and the shutdown, in which callers learn of it.
/// @param gracePeriod Time after an outage or a restore of etcd in which this caller keeps instances that have expired.
@ConfigurationProperties("etcd.discovery")
record DiscoveryProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue("services") String root,
    @DefaultValue("0") int order,
    @DefaultValue("true") boolean register,
    @DefaultValue("true") boolean failFast,
    @Nullable String serviceName,
    @DefaultValue("false") boolean normalizeServiceName,
    @Nullable String instanceId,
    @Nullable String hostname,
    @Nullable String ipAddress,
    @Nullable Boolean preferIpAddress,
    @Nullable Integer port,
    @Nullable Scheme scheme,
    @Nullable String instanceZone,
    @DefaultValue Map<String, String> metadata,
    @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS) Duration ttl,
    @DefaultValue("2s") Duration shutdownDelay,
    @DefaultValue("30s") @DurationUnit(ChronoUnit.SECONDS) Duration gracePeriod) {
  enum Scheme {
    HTTP,
    HTTPS
  }

  DiscoveryProperties {
    Assert.isTrue(port == null || (port > 0 && port <= 65_535), "etcd.discovery.port must be between 1 and 65535");
    Assert.isTrue(ttl.toSeconds() >= 1 && ttl.toDays() <= 365, "etcd.discovery.ttl must be between 1s and a year");
  }

  /// What stands before the name of a service in its keys.
  String prefix() {
    return root.isEmpty() || root.endsWith("/") ? root : root + "/";
  }
}
