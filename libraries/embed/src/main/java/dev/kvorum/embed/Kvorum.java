package dev.kvorum.embed;

import dev.kvorum.api.EtcdError;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.Keys;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.embed.member.HostedCluster;
import dev.kvorum.embed.member.Operations;
import dev.kvorum.embed.settings.ClusterSettings;
import dev.kvorum.embed.settings.DirectoryLayout;
import dev.kvorum.embed.settings.FlagRules;
import dev.kvorum.embed.settings.MemberMemory;
import dev.kvorum.embed.settings.MemberPlan;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An etcd member, or a cluster of members, in this process. Thread-safe.
///
/// ```java
/// try (Kvorum etcd = Kvorum.start()) {
///   etcd.client().keys().put("greeting", "hello");
/// }
/// ```
///
/// After [#close], methods that need a member throw an `IllegalStateException`.
public final class Kvorum implements AutoCloseable {
  private final HostedCluster cluster;
  private final Operations operations;
  private final List<EmbeddedMember> members;
  private final ManualClock clock;
  private final List<MemberPlan> plans;
  private final @Nullable Path dataDir;

  private Kvorum(ClusterSettings settings, Duration timeout, Consumer<KvorumException> onFailure) {
    this.plans = settings.plans();
    this.dataDir = settings.dataDir();
    this.cluster =
        new HostedCluster(
            plans, settings.manualClock(),
            (member, cause) ->
                onFailure.accept(new KvorumException("member " + member + ": " + cause.getMessage(), cause)));
    this.operations = new Operations(cluster, timeout);
    this.members = cluster.members().stream().map(member -> new EmbeddedMember(cluster, operations, member)).toList();
    this.clock = new ManualClock(cluster);
  }

  /// Starts one member in memory, without a socket, and waits until it is ready.
  public static Kvorum start() {
    return builder().start();
  }

  public static Builder builder() {
    return new Builder();
  }

  private Kvorum startOrClose() {
    try {
      KvorumException.run(
          "start",
          () -> {
            if (Thread.interrupted()) {
              throw new InterruptedException();
            }
            if (dataDir != null) {
              DirectoryLayout.prepare(dataDir, plans);
            }
            operations.startAll();
          });
      return this;
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  /// The shared client. It needs no socket, and calls the leader or another member that is up. If the application
  /// closes it, the next call of this method returns a new one.
  public Etcd client() {
    return cluster.clients().shared(cluster.anyMember());
  }

  /// Like [#client], but with its own leases and watches. It ends with this `Kvorum` at the latest.
  public Etcd newClient() {
    return cluster.clients().create(cluster.anyMember());
  }

  /// A new client that logs in as `user`, and again whenever its token has expired.
  public Etcd newClient(String user, String password) {
    return cluster.clients().create(cluster.anyMember(), user, password);
  }

  /// Opens a free loopback port on each member, for jetcd, `etcdctl` and other clients: gRPC and HTTP, without TLS. A
  /// member keeps its port over restarts, and later calls return the same URLs. For a member that was built with
  /// [Builder#listenClientUrls], this returns the address of its first listener, which changes at a restart if its port
  /// is 0.
  ///
  /// @return in the order of [#members]
  /// @throws IllegalStateException with a manual clock
  public List<URI> listen() {
    return members.stream().map(EmbeddedMember::listen).toList();
  }

  /// The members in this process, running or not.
  public List<EmbeddedMember> members() {
    return members;
  }

  /// @throws IllegalArgumentException if no member in this process has that name
  public EmbeddedMember member(String name) {
    return members.stream()
        .filter(member -> member.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no member is named " + name + "; there are " + members));
  }

  /// The leader among the members that are neither paused nor cut off. In real time, it waits for an election.
  ///
  /// @throws IllegalStateException if there is none, or if a manual clock has to be advanced first
  public EmbeddedMember leader() {
    return members.get(cluster.members().indexOf(KvorumException.call("find the leader", operations::leader)));
  }

  /// @throws IllegalStateException unless this was built with [Builder#manualClock]
  public ManualClock clock() {
    if (!cluster.hasManualClock()) {
      throw new IllegalStateException("this Kvorum runs in real time; build it with manualClock() to move its clock");
    }
    return clock;
  }

  /// Discards the history before the current revision, through [#client], and waits until its space is free. With
  /// authentication enabled, call [Keys#compact] on a client that logs in instead.
  ///
  /// @return that revision
  public long compact() {
    Keys keys = client().keys();
    long revision = keys.run(Get.of("compact").only(Get.Detail.COUNT)).revision();
    try {
      keys.compact(revision, true);
    } catch (NotDoneException e) {
      if (!e.text().equals(EtcdError.COMPACTED.message())) {
        throw e;
      }
    }
    return revision;
  }

  /// Closes the clients and stops the members. No thread, file or port is left, and data in memory is gone. It
  /// completes on an interrupted thread, too. A second call does nothing.
  @Override
  public void close() {
    cluster.close();
  }

  /// The settings of a [Kvorum]. Methods that have the name of one of etcd's flags set that flag, for every member.
  /// Environment variables are not read. Not thread-safe.
  public static final class Builder {
    private static final int MEMBERS_MAX = 15;

    private final Map<String, String> flags = new LinkedHashMap<>();
    private final Map<String, Map<String, String>> memberFlags = new LinkedHashMap<>();
    private int members = 1;
    private @Nullable Path dataDir;
    private @Nullable Long memoryBytes;
    private boolean manualClock;
    private Duration timeout = Duration.ofMinutes(1);
    private Consumer<KvorumException> onFailure = failure -> {};

    private Builder() {}

    /// How many members run in this process, from 1 (the default) to 15. They reach each other without sockets.
    public Builder members(int count) {
      if (count < 1 || count > MEMBERS_MAX) {
        throw new IllegalArgumentException("members must be from 1 to " + MEMBERS_MAX + ", not " + count);
      }
      members = count;
      return this;
    }

    /// Keeps the data on disk, in etcd's format, instead of in memory. Each of several members gets a subdirectory with
    /// its name.
    public Builder dataDir(Path directory) {
      Objects.requireNonNull(directory, "dataDir must not be null; leave it unset for a member in memory");
      if (directory.getFileSystem() != FileSystems.getDefault()) {
        throw new IllegalArgumentException("dataDir must be in the machine's file system: " + directory.toUri());
      }
      dataDir = directory.toAbsolutePath();
      return this;
    }

    /// The heap that each member may grow to, at least 32 MiB. The default is 256 MiB, or less if the members would
    /// take more than half of the JVM's heap. Nothing is reserved. At the limit, a member refuses requests. For a
    /// member in memory, the backend quota is a quarter of this.
    public Builder memoryBytes(long bytes) {
      memoryBytes = bytes;
      return this;
    }

    /// Time stands still for the members and their in-process clients, except in [ManualClock#advance].
    public Builder manualClock() {
      manualClock = true;
      return this;
    }

    /// How long a start, a restart and [Kvorum#leader] wait for the cluster. The default is a minute. Requests of
    /// clients have their own limit of 15 seconds.
    public Builder timeout(Duration limit) {
      if (!limit.isPositive()) {
        throw new IllegalArgumentException("the timeout must be positive, not " + limit);
      }
      timeout = limit;
      return this;
    }

    /// Tells `listener` when a member has stopped by itself: its disk has failed, or the cluster has removed it. The
    /// listener runs on a thread of this `Kvorum`, and may restart the member or close the `Kvorum`.
    public Builder onFailure(Consumer<KvorumException> listener) {
      onFailure = Objects.requireNonNull(listener);
      return this;
    }

    public Builder name(String name) {
      return flag("name", name);
    }

    /// Whole milliseconds.
    public Builder heartbeatInterval(Duration interval) {
      return millis("heartbeat-interval", interval);
    }

    /// Whole milliseconds.
    public Builder electionTimeout(Duration electionTimeout) {
      return millis("election-timeout", electionTimeout);
    }

    private Builder millis(String flag, Duration time) {
      if (!time.equals(Duration.ofMillis(time.toMillis()))) {
        throw new IllegalArgumentException(flag + " must be whole milliseconds, not " + time);
      }
      return flag(flag, Long.toString(time.toMillis()));
    }

    public Builder quotaBackendBytes(long bytes) {
      return flag("quota-backend-bytes", Long.toString(bytes));
    }

    /// Makes the member one of a cluster of processes, which needs a [#dataDir].
    public Builder listenPeerUrls(String... urls) {
      return flag("listen-peer-urls", String.join(",", urls));
    }

    public Builder initialAdvertisePeerUrls(String... urls) {
      return flag("initial-advertise-peer-urls", String.join(",", urls));
    }

    /// Such as `a=http://10.0.0.1:2380,b=http://10.0.0.2:2380`.
    public Builder initialCluster(String namesAndUrls) {
      return flag("initial-cluster", namesAndUrls);
    }

    /// `new`, `existing` or `auto`.
    public Builder initialClusterState(String state) {
      return flag("initial-cluster-state", state);
    }

    public Builder initialClusterToken(String token) {
      return flag("initial-cluster-token", token);
    }

    /// For a fixed address, or for TLS. Needs [#advertiseClientUrls]. For any free port, use [Kvorum#listen] instead.
    public Builder listenClientUrls(String... urls) {
      return flag("listen-client-urls", String.join(",", urls));
    }

    public Builder advertiseClientUrls(String... urls) {
      return flag("advertise-client-urls", String.join(",", urls));
    }

    /// Sets any of etcd's flags, such as `flag("auto-compaction-retention", "1h")`. The value is checked at the start.
    ///
    /// @throws IllegalArgumentException for flags that concern a whole process, such as those of the log
    public Builder flag(String name, String value) {
      FlagRules.requireSupported(name);
      Objects.requireNonNull(value, name);
      if (name.equals("data-dir")) {
        return dataDir(Path.of(value));
      }
      if (name.equals("name") && (value.isEmpty() || value.contains(",") || value.contains("="))) {
        throw new IllegalArgumentException("a name must not be empty, or contain , or =: \"" + value + "\"");
      }
      flags.put(name, value);
      return this;
    }

    /// Sets a flag for one of several members, such as `memberFlag("member-2", "leader-priority", "1")`. It overrides
    /// [#flag]. The member's name and the value are checked at the start.
    ///
    /// @throws IllegalArgumentException as [#flag] does, and for `data-dir`
    public Builder memberFlag(String member, String name, String value) {
      FlagRules.requireSupported(name);
      Objects.requireNonNull(member, "member");
      Objects.requireNonNull(value, name);
      if (name.equals("data-dir")) {
        throw new IllegalArgumentException("data-dir cannot be set for one member; use dataDir(...)");
      }
      memberFlags.computeIfAbsent(member, absent -> new LinkedHashMap<>()).put(name, value);
      return this;
    }

    /// Starts the members, and waits until they are ready. A start that fails leaves nothing running or open.
    ///
    /// @throws IllegalArgumentException if a setting is not valid or contradicts another
    /// @throws KvorumException if a port or a directory cannot be used, the timeout passes, or the thread is
    ///     interrupted
    public Kvorum start() {
      return build().startOrClose();
    }

    /// Like [#start], but returns at once. A member of a cluster of processes is ready only when most members run, so
    /// one thread can start several of them only in this way. Cancelling the future ends the start.
    ///
    /// @throws IllegalArgumentException if a setting is not valid or contradicts another
    public CompletableFuture<Kvorum> startAsync() {
      Kvorum kvorum = build();
      CompletableFuture<Kvorum> result = new CompletableFuture<>();
      kvorum.cluster.startThread(
          "start",
          () -> {
            try {
              result.complete(kvorum.startOrClose());
            } catch (RuntimeException | Error e) {
              result.completeExceptionally(e);
            }
          });
      result.whenComplete(
          (started, failure) -> {
            if (failure != null) {
              kvorum.close();
            }
          });
      return result;
    }

    private Kvorum build() {
      long bytes = MemberMemory.bytes(memoryBytes, members, Runtime.getRuntime().maxMemory());
      ClusterSettings settings = new ClusterSettings(members, dataDir, bytes, manualClock, flags, memberFlags);
      return new Kvorum(settings, timeout, onFailure);
    }
  }
}
