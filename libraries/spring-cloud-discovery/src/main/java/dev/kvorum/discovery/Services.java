package dev.kvorum.discovery;

import dev.kvorum.client.rpc.LogText;
import dev.kvorum.recipes.ServiceCatalog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.cloud.client.ServiceInstance;

/// The [ServiceCatalog] with Spring Cloud's instances, for both discovery clients. Thread-safe.
final class Services {
  private static final Log LOG = LogFactory.getLog(Services.class);

  private record Converted(
      List<dev.kvorum.recipes.ServiceInstance> records,
      Map<dev.kvorum.recipes.ServiceInstance, Optional<ServiceInstance>> byRecord,
      List<ServiceInstance> instances) {
    static final Converted NONE = new Converted(List.of(), Map.of(), List.of());
  }

  private final ServiceCatalog catalog;
  /// The last answer for each service that had instances then.
  private final Map<String, Converted> answers = new ConcurrentHashMap<>();

  Services(ServiceCatalog catalog) {
    this.catalog = catalog;
  }

  CompletableFuture<List<String>> names() {
    return catalog.names().thenApply(names -> {
      answers.keySet().retainAll(Set.copyOf(names));
      return names;
    });
  }

  CompletableFuture<List<ServiceInstance>> instances(String service) {
    return InstanceRecords.isServiceName(service)
        ? catalog.instances(service).thenApply(records -> instances(service, records))
        : CompletableFuture.completedFuture(List.of());
  }

  private List<ServiceInstance> instances(String service, List<dev.kvorum.recipes.ServiceInstance> records) {
    Converted last = answers.getOrDefault(service, Converted.NONE);
    if (last.records() == records) {
      return last.instances();
    }
    Converted next = convert(service, records, last);
    answers.compute(service, (name, unused) -> records.isEmpty() ? null : next);
    return next.instances();
  }

  /// An unchanged record keeps its object, so an invalid one is logged once.
  private static Converted convert(String service, List<dev.kvorum.recipes.ServiceInstance> records, Converted last) {
    Map<dev.kvorum.recipes.ServiceInstance, Optional<ServiceInstance>> byRecord = new HashMap<>();
    List<ServiceInstance> instances = new ArrayList<>();
    for (dev.kvorum.recipes.ServiceInstance stored : records) {
      Optional<ServiceInstance> instance =
          Optional.ofNullable(last.byRecord().get(stored)).orElseGet(() -> parse(service, stored));
      byRecord.put(stored, instance);
      instance.ifPresent(instances::add);
    }
    return new Converted(records, byRecord, List.copyOf(instances));
  }

  private static Optional<ServiceInstance> parse(String service, dev.kvorum.recipes.ServiceInstance stored) {
    Optional<ServiceInstance> instance = InstanceRecords.fromRecord(service, stored);
    if (instance.isEmpty()) {
      String name = LogText.printable(stored.id() + " of " + service);
      LOG.warn("Skipping the instance " + name + ", because its address is not host:port");
    }
    return instance;
  }
}
