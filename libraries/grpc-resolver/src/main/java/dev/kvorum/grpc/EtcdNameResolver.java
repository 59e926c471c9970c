package dev.kvorum.grpc;

import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.InvalidValueException;
import dev.kvorum.recipes.ServiceDiscovery;
import io.grpc.NameResolver;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Keeps a [ServiceDiscovery] open from a channel's first call until the channel is idle or shut down. Owned by the
/// channel's synchronization context. The calls to etcd run on the client's threads.
final class EtcdNameResolver extends NameResolver {
  static final System.Logger LOG = System.getLogger("dev.kvorum.grpc");

  private final Etcd etcd;
  private final ServiceTarget target;
  private final Args args;
  private final HostLookups.Dns dns;
  private final CompletableFuture<Void> shutdown = new CompletableFuture<>();
  private @Nullable AddressPublisher publisher;
  /// Whether the service has been read. A later failure leaves its addresses in use.
  private boolean hasInstances;

  EtcdNameResolver(Etcd etcd, ServiceTarget target, Args args, HostLookups.Dns dns) {
    this.etcd = etcd;
    this.target = target;
    this.args = args;
    this.dns = dns;
  }

  @Override
  public String getServiceAuthority() {
    return target.authority();
  }

  @Override
  public void start(Listener2 listener) {
    AddressPublisher addresses = new AddressPublisher(target.service(), listener, dns, args, etcd.scheduler());
    publisher = addresses;
    if (etcd.isClosed()) {
      listener.onError(readFailure("the client is closed"));
      return;
    }
    ServiceDiscovery discovery = ServiceDiscovery.start(etcd, target.service());
    shutdown.thenRun(discovery::close);
    discovery.addListener(instances -> runInContext(() -> {
      hasInstances = true;
      addresses.setInstances(instances);
    }));
    discovery.onFailure(failure -> runInContext(() -> {
      if (!hasInstances && !(failure instanceof InvalidValueException)) {
        listener.onError(readFailure(String.valueOf(failure.getMessage())).withCause(failure));
      }
    }));
  }

  /// Always `UNAVAILABLE`, because a caller would take etcd's own code for an answer of the service.
  private Status readFailure(String reason) {
    return Status.UNAVAILABLE.withDescription("cannot read the service " + target.service() + " from etcd: " + reason);
  }

  private void runInContext(Runnable task) {
    args.getSynchronizationContext()
        .execute(
            () -> {
              if (!shutdown.isDone()) {
                task.run();
              }
            });
  }

  /// Repeats only the DNS lookups, because a watch keeps the instances current.
  @Override
  public void refresh() {
    if (publisher != null) {
      publisher.refresh();
    }
  }

  @Override
  public void shutdown() {
    shutdown.complete(null);
    if (publisher != null) {
      publisher.close();
    }
  }
}
