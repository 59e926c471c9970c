package dev.kvorum.junit;

import dev.kvorum.client.Etcd;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The running cluster of a test. Safe for use by several threads.
///
/// The extension closes the cluster, and all clients that came from it, after the test. Any later use throws an
/// [IllegalStateException].
public final class EtcdCluster implements AutoCloseable {
  private final Backend backend;
  private final boolean hasManualClock;
  private final List<EtcdMember> members;
  private final List<Etcd> clients = new ArrayList<>();
  private @Nullable Etcd client;
  private volatile boolean isClosed;

  EtcdCluster(Backend backend, boolean hasManualClock) {
    this.backend = backend;
    this.hasManualClock = hasManualClock;
    this.members = backend.memberNames().stream().map(name -> new EtcdMember(this, name)).toList();
  }

  /// Starts a cluster without the extension, for one that outlives a test class. The caller closes it. The settings of
  /// [EtcdTest] that choose the server are read from the system properties.
  ///
  /// @param flags etcd's flags for every member, each as `--name=value`
  public static EtcdCluster start(int members, String... flags) {
    ServerChoice server = ServerChoice.by(name -> Optional.ofNullable(System.getProperty(name)));
    return new EtcdCluster(server.start(ClusterSpec.of(members, List.of(flags), false)), false);
  }

  /// The shared client of all members. A parameter of the type [Etcd] receives the same client.
  public synchronized Etcd client() {
    requireOpen();
    if (client == null) {
      client = newClient();
    }
    return client;
  }

  /// Another client of all members, for example for a second instance of the application.
  public Etcd newClient() {
    return closeLater(backend().newClient());
  }

  /// A client that logs in, for a test that has enabled authentication.
  public Etcd newClient(String user, String password) {
    return closeLater(backend().newClient(user, password));
  }

  /// The loopback URLs of all members, for jetcd and any other client. They stay the same over restarts.
  ///
  /// @throws IllegalStateException if the clock is manual
  public List<URI> endpoints() {
    return members.stream().map(EtcdMember::endpoint).toList();
  }

  /// The members that the cluster was started with, including the stopped ones.
  public List<EtcdMember> members() {
    requireOpen();
    return members;
  }

  /// The leader among the members that are neither paused nor cut off. In real time, this waits for an election.
  ///
  /// @throws IllegalStateException if no leader is elected in time, or if the manual clock has to advance first
  public EtcdMember leader() {
    String name = backend().awaitLeader();
    return members.stream().filter(member -> member.name().equals(name)).findFirst().orElseThrow();
  }

  /// Discards the history before the current revision, and returns that revision.
  public long compact() {
    return backend().compact();
  }

  Backend backend() {
    requireOpen();
    return backend;
  }

  Backend backendWithSockets() {
    if (hasManualClock) {
      throw new IllegalStateException(
          "a cluster with a manual clock has no endpoints, because a client on a socket waits in real time: use the"
              + " Etcd parameter, or do not ask for the EtcdClock");
    }
    return backend();
  }

  synchronized Etcd closeLater(Etcd opened) {
    if (isClosed) {
      opened.close();
    }
    requireOpen();
    clients.add(opened);
    return opened;
  }

  private void requireOpen() {
    if (isClosed) {
      throw new IllegalStateException(
          "the cluster was closed at the end of its test; with @EtcdTest(perClass = true) it lasts for the class");
    }
  }

  /// Closes the clients and the members, also if a test that has timed out still uses them or has left its thread
  /// interrupted.
  @Override
  public void close() {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
    }
    boolean wasInterrupted = Thread.interrupted();
    try (backend) {
      clients.forEach(Etcd::close);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public String toString() {
    return "etcd cluster " + members;
  }
}
