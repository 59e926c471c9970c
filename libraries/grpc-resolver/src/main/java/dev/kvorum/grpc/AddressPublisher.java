package dev.kvorum.grpc;

import dev.kvorum.client.Scheduler;
import dev.kvorum.client.rpc.LogText;
import dev.kvorum.recipes.ServiceInstance;
import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Turns a service's instances into socket addresses, and gives each change to the channel. Owned by the channel's
/// synchronization context.
final class AddressPublisher {
  private final String service;
  private final NameResolver.Listener2 listener;
  private final HostLookups lookups;
  private final Map<ServiceInstance, Optional<HostAndPort>> instances = new LinkedHashMap<>();
  private List<EquivalentAddressGroup> published = List.of();
  private Set<String> loggedProblems = Set.of();

  AddressPublisher(
      String service, NameResolver.Listener2 listener, HostLookups.Dns dns, NameResolver.Args args,
      Scheduler scheduler) {
    this.service = service;
    this.listener = listener;
    this.lookups = new HostLookups(dns, args, scheduler, this::publish);
  }

  void setInstances(List<ServiceInstance> registered) {
    instances.clear();
    registered.forEach(instance -> instances.put(instance, HostAndPort.parse(instance.address())));
    lookups.setHosts(
        instances.values().stream()
            .flatMap(Optional::stream)
            .filter(address -> address.ip() == null)
            .map(HostAndPort::host)
            .collect(Collectors.toSet()));
    publish();
  }

  void refresh() {
    lookups.refresh();
  }

  void close() {
    lookups.setHosts(Set.of());
  }

  private void publish() {
    Map<List<SocketAddress>, EquivalentAddressGroup> groups = new LinkedHashMap<>();
    Set<String> problems = new LinkedHashSet<>();
    boolean isLookupPending = false;
    for (Map.Entry<ServiceInstance, Optional<HostAndPort>> entry : instances.entrySet()) {
      ServiceInstance instance = entry.getKey();
      HostAndPort address = entry.getValue().orElse(null);
      if (address == null) {
        problems.add(describe(instance) + " is not a valid HOST:PORT");
        continue;
      }
      List<InetAddress> ips = address.ip() != null ? List.of(address.ip()) : lookups.addressesOf(address.host());
      if (ips == null) {
        isLookupPending = true;
      } else if (ips.isEmpty()) {
        problems.add(describe(instance) + " cannot be resolved");
      } else {
        // A restarted instance can have two keys until its old lease expires.
        EquivalentAddressGroup group = group(instance, ips, address.port());
        groups.putIfAbsent(group.getAddresses(), group);
      }
    }
    logNew(problems);
    if (!groups.isEmpty()) {
      publishAddresses(List.copyOf(groups.values()));
    } else if (!isLookupPending) {
      published = List.of();
      String state = problems.isEmpty() ? "no instances" : "no usable instances: " + problems.iterator().next();
      listener.onError(Status.UNAVAILABLE.withDescription("the service " + service + " has " + state));
    }
  }

  /// Text from etcd can be long, and can contain line breaks.
  private static String describe(ServiceInstance instance) {
    return LogText.printable(String.format("the address \"%.300s\" of %.300s", instance.address(), instance.id()));
  }

  private static EquivalentAddressGroup group(ServiceInstance instance, List<InetAddress> ips, int port) {
    return new EquivalentAddressGroup(
        ips.stream().<SocketAddress>map(ip -> new InetSocketAddress(ip, port)).toList(),
        Attributes.newBuilder().set(EtcdNameResolverProvider.INSTANCE, instance).build());
  }

  @SuppressWarnings("deprecation") // Older versions of grpc-java have no setAddressesOrError.
  private void publishAddresses(List<EquivalentAddressGroup> groups) {
    if (!groups.equals(published)) {
      published = groups;
      listener.onResult(NameResolver.ResolutionResult.newBuilder().setAddresses(groups).build());
    }
  }

  private void logNew(Set<String> problems) {
    for (String problem : problems) {
      if (!loggedProblems.contains(problem)) {
        EtcdNameResolver.LOG.log(Level.WARNING, "skipping an instance of the service " + service + ": " + problem);
      }
    }
    loggedProblems = problems;
  }
}
