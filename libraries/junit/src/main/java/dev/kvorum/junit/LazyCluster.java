package dev.kvorum.junit;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A cluster in JUnit's store. It starts when a parameter first needs it, and JUnit closes it with its context.
@SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource
final class LazyCluster implements AutoCloseable, ExtensionContext.Store.CloseableResource {
  private final ServerChoice server;
  private final ClusterSpec spec;
  private @Nullable EtcdCluster cluster;

  LazyCluster(ServerChoice server, ClusterSpec spec) {
    this.server = server;
    this.spec = spec;
  }

  ClusterSpec spec() {
    return spec;
  }

  synchronized EtcdCluster get() {
    if (cluster == null) {
      cluster = new EtcdCluster(server.start(spec), spec.hasManualClock() && server.hasManualClock());
    }
    return cluster;
  }

  @Override
  public synchronized void close() {
    if (cluster != null) {
      cluster.close();
    }
  }
}
