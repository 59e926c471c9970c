package dev.kvorum.recipefaults.workload;

import dev.kvorum.client.KeyValue;
import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipes.ServiceInstance;
import dev.kvorum.recipes.ServiceRegistration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;

/// `ServiceRegistration`. A new registration sometimes takes the ID of one that has ended, as a restarted service does.
///
/// - `leased`: the key of an instance always has a lease.
/// - `registered`: when `register` returns, the key has been written.
/// - `progress`: each open registration has its key with the last metadata, and says so.
/// - `cleanup`: the keys of closed registrations and of dead processes disappear.
final class RegistrationWorkload extends Workload {
  private record Registered(String address, long revisionMax) {}

  private final Queue<Registered> registered = new ConcurrentLinkedQueue<>();
  /// The IDs in use.
  private final Map<String, ClientProcess> owners = new ConcurrentSkipListMap<>();

  RegistrationWorkload(String name, RunContext run) {
    super(name, run);
  }

  @Override
  public void start(ClientProcess process) {
    repeat(process, "service", 500, this::serve);
  }

  private void serve(Worker worker) {
    String id = "instance-" + random.nextInt(6);
    ClientProcess process = worker.process();
    if (owners.merge(id, process, (owner, next) -> owner.isAlive() ? owner : next) != process) {
      return;
    }
    ServiceInstance instance = new ServiceInstance(id, "host:" + nextNumber(), Map.of("version", "v0"));
    worker.log("registers " + instance);
    worker
        .attempt(() -> ServiceRegistration.register(worker.etcd(), name, instance, run.ttl()))
        .ifPresent(registration -> keep(worker, instance, registration));
    owners.remove(id, process);
  }

  private void keep(Worker worker, ServiceInstance instance, ServiceRegistration registration) {
    try (registration) {
      registered.add(new Registered(instance.address(), run.operator().readRevision()));
      String key = name + "/" + instance.id();
      String version = "v0";
      while (worker.staysOpen()) {
        if (hasFaults() && oneIn(15)) {
          version = "v" + nextNumber();
          worker.log("sets " + version);
          registration.updateMetadata(Map.of("version", version));
        }
        KeyValue stored = history.state(key).get(key);
        boolean isStored = stored != null && mentions(stored, instance.address()) && mentions(stored, version);
        worker.expect(
            isStored && registration.isRegistered() && registration.failure().isEmpty(),
            () -> "has %s, isRegistered %s, %s".formatted(stored, registration.isRegistered(), registration.failure()));
      }
      worker.awaitReportOfClosedClient(registration);
      worker.log("closes");
    }
  }

  private static boolean mentions(KeyValue key, String text) {
    return key.text().contains('"' + text + '"');
  }

  @Override
  public void judge() {
    List<KeyValue> puts = history.puts(name + "/");
    puts.forEach(put -> check(put.lease() != 0, "leased", () -> put + " has no lease"));
    for (Registered each : registered) {
      List<KeyValue> own = puts.stream().filter(put -> mentions(put, each.address)).toList();
      boolean isInTime = !own.isEmpty() && own.getFirst().modRevision() <= each.revisionMax;
      check(isInTime, "registered", () -> each + " was not written by then");
      own.stream().skip(1).filter(put -> put.version() == 1).forEach(_ -> count("registered again"));
      count("checked");
    }
  }
}
