package dev.kvorum.recipefaults.workload;

import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipes.ServiceCatalog;
import dev.kvorum.recipes.ServiceInstance;
import dev.kvorum.recipes.ServiceRegistration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/// `ServiceCatalog`, over instances with leases, so that the faults start grace periods.
///
/// - `registered`: each listed instance has been in the store.
/// - `progress`: the catalog reaches the store's last state and is not behind. So does a copy that is read again only
///   when the listener is called.
final class CatalogWorkload extends Workload {
  private static final List<String> SERVICES = List.of("a", "b", "c");

  private final Set<String> listed = new ConcurrentSkipListSet<>();

  CatalogWorkload(String name, RunContext run) {
    super(name, run);
  }

  @Override
  public void start(ClientProcess process) {
    repeat(process, "service", 500, this::serve);
    repeat(process, "caller", 500, this::call);
  }

  private void serve(Worker worker) {
    String service = name + "/" + SERVICES.get(random.nextInt(SERVICES.size()));
    ServiceInstance instance = ServiceInstance.of("host:" + nextNumber());
    worker
        .attempt(() -> ServiceRegistration.register(worker.etcd(), service, instance, run.ttl()))
        .ifPresent(registration -> {
          try (registration) {
            while (worker.staysOpen()) {
              worker.expect(registration.isRegistered(), () -> "is not registered: " + registration.failure());
            }
          }
        });
  }

  private void call(Worker worker) {
    try (ServiceCatalog catalog = ServiceCatalog.of(worker.etcd(), name, run.ttl().multipliedBy(2), null)) {
      boolean followsRoot = oneIn(2);
      AtomicBoolean isAnnounced = new AtomicBoolean();
      catalog.addListener(() -> isAnnounced.set(true));
      Optional<Set<String>> copy = Optional.empty();
      while (worker.staysOpen()) {
        Optional<Set<String>> keys = read(catalog, followsRoot);
        copy = isAnnounced.getAndSet(false) || copy.isEmpty() ? read(catalog, followsRoot) : copy;
        keys.ifPresent(listed::addAll);
        Optional<Set<String>> stored = Optional.of(history.state(name + "/").keySet());
        String state = "has %s, copy %s, behind %s, store %s".formatted(keys, copy, catalog.whyBehind(), stored);
        worker.expect(keys.equals(stored) && copy.equals(stored) && catalog.whyBehind().isEmpty(), () -> state);
      }
    }
  }

  /// @return the keys of all instances; empty while a question has no answer
  private Optional<Set<String>> read(ServiceCatalog catalog, boolean followsRoot) {
    Set<String> keys = new TreeSet<>();
    try {
      for (String service : followsRoot ? catalog.names().resultNow() : SERVICES) {
        catalog.instances(service).resultNow().forEach(each -> keys.add(name + "/" + service + "/" + each.id()));
      }
      return Optional.of(keys);
    } catch (IllegalStateException noAnswer) {
      return Optional.empty();
    }
  }

  @Override
  public void judge() {
    Set<String> stored = history.puts(name + "/").stream().map(put -> put.key().text()).collect(Collectors.toSet());
    for (String key : listed) {
      check(stored.contains(key), "registered", () -> key + " was never in the store");
      count("checked");
    }
  }
}
