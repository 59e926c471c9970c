package dev.kvorum.discovery;

import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.ServiceDiscovery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.cloud.client.ServiceInstance;

/// The instances of one service, in memory.
final class WatchedService implements AutoCloseable {
  private static final Log LOG = LogFactory.getLog(WatchedService.class);

  private record Converted(
      List<dev.kvorum.recipes.ServiceInstance> records,
      Map<dev.kvorum.recipes.ServiceInstance, Optional<ServiceInstance>> byRecord,
      List<ServiceInstance> instances) {}

  private final String name;
  private final ServiceDiscovery discovery;
  private volatile Converted converted = new Converted(List.of(), Map.of(), List.of());

  /// Returns when the instances are known.
  WatchedService(Etcd etcd, String prefix, String name, Runnable onChange) {
    this.name = name;
    this.discovery = ServiceDiscovery.open(etcd, prefix + name);
    discovery.addListener(records -> onChange.run());
  }

  List<ServiceInstance> instances() {
    Converted last = converted;
    return last.records() == discovery.instances() ? last.instances() : convert();
  }

  /// An unchanged record keeps its object, so an invalid one is logged once.
  private synchronized List<ServiceInstance> convert() {
    List<dev.kvorum.recipes.ServiceInstance> records = discovery.instances();
    if (records != converted.records()) {
      Map<dev.kvorum.recipes.ServiceInstance, Optional<ServiceInstance>> byRecord = new HashMap<>();
      List<ServiceInstance> instances = new ArrayList<>();
      for (dev.kvorum.recipes.ServiceInstance stored : records) {
        Optional<ServiceInstance> instance =
            Optional.ofNullable(converted.byRecord().get(stored)).orElseGet(() -> parse(stored));
        byRecord.put(stored, instance);
        instance.ifPresent(instances::add);
      }
      converted = new Converted(records, byRecord, List.copyOf(instances));
    }
    return converted.instances();
  }

  private Optional<ServiceInstance> parse(dev.kvorum.recipes.ServiceInstance stored) {
    Optional<ServiceInstance> instance = InstanceRecords.fromRecord(name, stored);
    if (instance.isEmpty()) {
      String id = stored.id().replaceAll("\\p{Cntrl}", "?");
      LOG.warn("Skipping the instance " + id + " of " + name + ", because its address is not host:port");
    }
    return instance;
  }

  @Override
  public void close() {
    discovery.close();
  }
}
