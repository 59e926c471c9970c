package dev.kvorum.embed.months;

import com.google.protobuf.MessageLite;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Permission;
import dev.kvorum.client.Users;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.Calls;
import dev.kvorum.embed.call.ClientScheduler;
import dev.kvorum.embed.call.DirectCalls;
import dev.kvorum.embed.member.ShiftedMember;
import dev.kvorum.embed.scheduling.ClusterScheduler;
import dev.kvorum.embed.scheduling.ManualScheduler;
import dev.kvorum.embed.scheduling.OwnedThreads;
import dev.kvorum.embed.settings.ClusterSettings;
import dev.kvorum.embed.settings.MemberPlan;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.IoTask;
import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.quota.PrefixQuota;
import dev.kvorum.node.NodeSettings;
import dev.kvorum.wal.WalOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/// Three embedded members with all periodic work turned on. The second member has JWTs instead of simple tokens,
/// and no checksums, so that only a comparison can find a changed value in it.
final class Cluster implements AutoCloseable {
  static final String PASSWORD = "password";
  static final Duration ELECTION = Duration.ofSeconds(50);
  static final Duration TOKEN_TTL = Duration.ofHours(1);
  /// Not a multiple of the six minutes between two samples of the revision.
  static final Duration HISTORY = Duration.ofMinutes(131);
  static final Duration COMPARE_INTERVAL = Duration.ofMinutes(5);
  static final Duration BACKUP_INTERVAL = Duration.ofMinutes(20);
  static final Duration SNAPSHOT_INTERVAL = Duration.ofHours(6);
  static final String QUOTA_PREFIX = "/app/";
  static final int QUOTA_KEYS = 40;

  private static final long SCRUB_BYTES_PER_SECOND = 128 << 10;
  /// About two segments a day.
  private static final WalOptions SMALL_WAL = new WalOptions(128 << 10, 64 << 10, false);

  private final OwnedThreads threads = new OwnedThreads();
  private final ClusterScheduler scheduler = new ManualScheduler(threads);
  private final ClientScheduler clients = new ClientScheduler(scheduler, threads);
  private final List<ShiftedMember> members = new ArrayList<>();
  private final List<Etcd> users = new ArrayList<>();
  private final List<Calls> roots = new ArrayList<>();
  private final Agenda agenda;

  Cluster(RandomGenerator random) {
    agenda = new Agenda(scheduler, random);
  }

  void start(Path secret, Path backup, Duration backupRetention) throws Exception {
    Map<String, String> flags =
        Map.ofEntries(
            Map.entry("heartbeat-interval", Long.toString(ELECTION.toMillis() / 5)),
            Map.entry("election-timeout", Long.toString(ELECTION.toMillis())),
            Map.entry("backend-batch-interval", "10s"),
            Map.entry("warning-unary-request-duration", "1m"), // a leader transfer is confirmed at the next tick
            Map.entry("self-heal", "true"),
            Map.entry("hash-compare-interval", seconds(COMPARE_INTERVAL)),
            Map.entry("feature-gates", "LeaseCheckpoint=true"),
            Map.entry("auto-compaction-retention", seconds(HISTORY)),
            Map.entry("compact-at-quota", "true"),
            Map.entry("backup-url", backup.toUri().toString()),
            Map.entry("backup-interval", seconds(BACKUP_INTERVAL)),
            Map.entry("backup-snapshot-interval", seconds(SNAPSHOT_INTERVAL)),
            Map.entry("backup-retention", seconds(backupRetention)),
            Map.entry("snapshot-count", "200"),
            Map.entry("snapshot-catchup-entries", "50"),
            Map.entry("bcrypt-cost", "4"),
            Map.entry("auth-token-ttl", Long.toString(TOKEN_TTL.toSeconds())));
    String jwt = "jwt,sign-method=HS256,ttl=" + seconds(TOKEN_TTL) + ",priv-key=" + Files.writeString(secret, "secret");
    ShiftedMember.Network network = new ShiftedMember.Network();
    var memberFlags = Map.of("member-2", Map.of("auth-token", jwt));
    for (MemberPlan plan : new ClusterSettings(3, null, 128 << 20, true, flags, memberFlags).plans()) {
      ShiftedMember member = new ShiftedMember(plan, settingsOf(plan), scheduler, network);
      members.add(member);
      users.add(Etcd.over(callsAs("app", member), clients, Duration.ofSeconds(15)));
      roots.add(callsAs("root", member));
      command(member::start);
    }
    awaitReady();
    addUsers(root().users());
  }

  private static String seconds(Duration time) {
    return time.toSeconds() + "s";
  }

  /// The quotas come from no file, because each member would read that file eight million times.
  private static NodeSettings settingsOf(MemberPlan plan) throws IOException {
    NodeSettings base = plan.nodeSettings();
    boolean hasChecksums = !plan.name().equals("member-2");
    HealingOptions healing =
        base.member().healing().withDetection(hasChecksums, SCRUB_BYTES_PER_SECOND, COMPARE_INTERVAL.toNanos());
    List<PrefixQuota> quotas = List.of(new PrefixQuota(Bytes.utf8(QUOTA_PREFIX), 1 << 20, QUOTA_KEYS, true, false));
    MemberConfig member = base.member().withHealing(old -> healing).withLog(log -> log.withWal(SMALL_WAL));
    return new NodeSettings(member, base.auth(), null, base.backup(), () -> quotas, base.calls(), true, false);
  }

  private static void addUsers(Users users) {
    for (String name : List.of("root", "app")) {
      users.add(name, PASSWORD);
      users.addRole(name);
      users.grantRole(name, name);
    }
    users.grant("app", new Permission(Permission.Access.READ_AND_WRITE, KeyRange.prefix("/")));
    users.enableAuth();
  }

  void command(IoTask task) throws InterruptedException, ExecutionException {
    scheduler.submit(
        () -> {
          task.run();
          return true;
        }).get();
  }

  void awaitReady() throws InterruptedException {
    agenda.await("all are ready", Duration.ofMinutes(10), () -> members.stream().allMatch(ShiftedMember::isReady));
  }

  Agenda agenda() {
    return agenda;
  }

  ClientScheduler clients() {
    return clients;
  }

  List<ShiftedMember> members() {
    return members;
  }

  /// The members that are never restarted.
  List<ShiftedMember> lasting() {
    return members.subList(0, 2);
  }

  ShiftedMember leader() {
    return members.stream().filter(ShiftedMember::isLeader).findFirst().orElseThrow();
  }

  /// A client that may read and write the keys below `/`.
  Etcd client(ShiftedMember member) {
    return users.get(members.indexOf(member));
  }

  Etcd root() {
    return root(members.getFirst());
  }

  Etcd root(ShiftedMember member) {
    return Etcd.over(roots.get(members.indexOf(member)), clients, Duration.ofSeconds(15));
  }

  /// Without a token.
  Calls calls(ShiftedMember member) {
    return DirectCalls.to(member::endpoint, clients);
  }

  Calls callsAs(String user, ShiftedMember member) {
    return DirectCalls.as(user, PASSWORD, calls(member), clients);
  }

  byte[] askAsRoot(ShiftedMember member, String method, MessageLite request)
      throws InterruptedException, ExecutionException, TimeoutException {
    return clients.await(submitAsRoot(member, method, request));
  }

  CompletableFuture<byte[]> submitAsRoot(ShiftedMember member, String method, MessageLite request) {
    return roots.get(members.indexOf(member)).ask(method, request.toByteArray(), CallOptions.NONE);
  }

  @Override
  public void close() {
    users.forEach(Etcd::close);
    Runnable last =
        () -> {
          members.forEach(member -> member.end(false));
          clients.stop();
        };
    scheduler.stop(last).join();
    threads.end(TimeUnit.SECONDS.toNanos(30));
  }
}
