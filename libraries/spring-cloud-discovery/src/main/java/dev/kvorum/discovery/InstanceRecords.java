package dev.kvorum.discovery;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.util.Assert;

/// Converts between Spring Cloud's instances and the records that Go's resolver reads.
final class InstanceRecords {
  /// The name in the metadata that Spring Cloud Consul has, too.
  private static final String SECURE = "secure";

  private static final Pattern ADDRESS =
      Pattern.compile("(?:(?<scheme>https?)://)?(?<host>\\[[\\p{XDigit}:.]+]|[\\w.-]+):(?<port>[1-9]\\d{0,4})/?");

  /// An instance that was read from etcd.
  static final class Discovered extends DefaultServiceInstance {
    private Discovered(String id, String service, String host, int port, boolean secure, Map<String, String> metadata) {
      super(id, service, host, port, secure, metadata);
    }
  }

  private InstanceRecords() {}

  static boolean isServiceName(String name) {
    return !name.isEmpty() && !name.endsWith("/");
  }

  /// Without an ID of its own, the instance has its address as the ID.
  static String idOf(ServiceInstance instance) {
    String id = instance.getInstanceId();
    return id == null || id.isEmpty() ? addressOf(instance) : id;
  }

  /// Puts an IPv6 address in brackets.
  static String uriHost(String host) {
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  private static String addressOf(ServiceInstance instance) {
    return uriHost(instance.getHost()) + ":" + instance.getPort();
  }

  /// @throws IllegalArgumentException if callers could not find or use the record
  static dev.kvorum.recipes.ServiceInstance toRecord(ServiceInstance instance) {
    String service = instance.getServiceId();
    Assert.isTrue(service.matches("[^/]+"), () -> "a service needs a name without a slash, not '" + service + "'");
    String address = addressOf(instance);
    Matcher parts = ADDRESS.matcher(address);
    Assert.isTrue(parts.matches() && parts.group("scheme") == null, () -> "cannot register the address " + address);
    Map<String, String> metadata = new HashMap<>(instance.getMetadata() == null ? Map.of() : instance.getMetadata());
    if (instance.isSecure()) {
      metadata.put(SECURE, "true");
    }
    return new dev.kvorum.recipes.ServiceInstance(idOf(instance), address, metadata);
  }

  /// Returns nothing if the address has no host and port.
  static Optional<ServiceInstance> fromRecord(String service, dev.kvorum.recipes.ServiceInstance stored) {
    Matcher parts = ADDRESS.matcher(stored.address().strip());
    int port = parts.matches() ? Integer.parseInt(parts.group("port")) : 0;
    if (port == 0 || port > 65_535) {
      return Optional.empty();
    }
    boolean isSecure = "https".equals(parts.group("scheme")) || Boolean.parseBoolean(stored.metadata().get(SECURE));
    Map<String, String> metadata = new HashMap<>(stored.metadata());
    return Optional.of(new Discovered(stored.id(), service, parts.group("host"), port, isSecure, metadata));
  }
}
