package dev.kvorum.member.cluster;

import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.storage.BackendCommits;
import dev.kvorum.member.storage.SnapshotJob;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.state.Effect;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.membership.DowngradeInfo;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.state.membership.VersionMonitor;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.schema.SchemaException;
import dev.kvorum.state.schema.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the cluster's version and the file's schema in step, and tells [Readiness] of both. Owned by the apply loop.
public final class Versions {
  private static final Logger LOG = LoggerFactory.getLogger(Versions.class);
  private static final long MONITOR_NANOS = TimeUnit.SECONDS.toNanos(4);
  private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final MemberConfig config;
  private final ApplyLoop applyLoop;
  private final StateMachine machine;
  private final Proposals proposals;
  private final PeerLinks links;
  private final SnapshotJob snapshots;
  private final BackendCommits commits;
  private final long memberId;
  private final Readiness readiness;
  /// The minimum version that is needed to read an entry, by its index.
  private final TreeMap<Long, Version> logNeeds = new TreeMap<>();
  private boolean leads;
  private boolean proposing;
  private String storageTrouble = "";
  private String clusterTrouble = "";
  private volatile @Nullable Version storage;

  public Versions(
      MemberConfig config,
      ApplyLoop applyLoop,
      StateMachine machine,
      Proposals proposals,
      PeerLinks links,
      SnapshotJob snapshots,
      BackendCommits commits,
      long memberId,
      Readiness readiness) {
    this.config = config;
    this.applyLoop = applyLoop;
    this.machine = machine;
    this.proposals = proposals;
    this.links = links;
    this.snapshots = snapshots;
    this.commits = commits;
    this.memberId = memberId;
    this.readiness = readiness;
    this.storage = machine.schema().recorded();
  }

  public void start() {
    applyLoop
        .loop()
        .execute(
            () -> {
              readiness.publish();
              monitor();
            });
  }

  /// The schema version the file records; null before it does. Any thread.
  public @Nullable Version storage() {
    return storage;
  }

  private void monitor() {
    applyLoop
        .loop()
        .schedule(
            MONITOR_NANOS,
            () -> {
              proposeClusterVersion();
              migrate();
              monitor();
            });
  }

  public void leads(boolean now) {
    leads = now;
    proposeClusterVersion();
  }

  /// A snapshot from the leader has replaced the db.
  public void replaced() {
    storage = machine.schema().recorded();
    readiness.replaced();
    migrate();
  }

  public void handle(Effect.ClusterVersionChanged change) {
    readiness.check();
    LOG.atInfo().addKeyValue("cluster-version", minor(change.view())).log("cluster version is updated");
    migrate();
  }

  public void handle(Effect.LogNeeds needs) {
    logNeeds.put(needs.index(), needs.version());
  }

  private static String minor(MembershipView view) {
    Version version = view.clusterVersion();
    return version == null ? "" : version.major() + "." + version.minor();
  }

  /// Asks all members for their versions. If one does not respond, no version is proposed.
  private void proposeClusterVersion() {
    if (!leads || proposing) {
      return;
    }
    proposing = true;
    Map<Long, @Nullable String> known = new TreeMap<>();
    known.put(memberId, config.serverVersion());
    Survey.<PeerApi.ServerVersions>take(
        machine.membership().view().others(memberId),
        (other, reply) -> links.ask(other.id(), (peer, there) -> peer.versions(Caller.LOCAL, there), ASK_NANOS, reply),
        applyLoop.loop(),
        survey -> {
          survey.failures().keySet().forEach(id -> known.put(id, null));
          survey.values().forEach((id, versions) -> known.put(id, versions.server().toString()));
          survey.values().forEach((id, versions) -> warnIfNewer(id, versions.server()));
          decide(known);
        });
  }

  private void warnIfNewer(long member, Version version) {
    Version own = Version.parse(config.serverVersion());
    if (own != null && own.isBelow(version)) {
      LOG.atWarn()
          .addKeyValue("local-member-version", own.toString())
          .addKeyValue("remote-member-id", MemberIds.toHex(member))
          .addKeyValue("remote-member-version", version.toString())
          .log("leader found higher-versioned member");
    }
  }

  private void decide(Map<Long, @Nullable String> known) {
    proposing = false;
    if (!leads) {
      return;
    }
    DowngradeInfo downgrade = machine.membership().downgradeInfo();
    if (VersionMonitor.isDowngradeComplete(downgrade, known.values())) {
      LOG.atInfo().addKeyValue("cluster-version", downgrade.targetVersion()).log("the cluster has been downgraded");
      propose(new Request.DowngradeInfoSet(false, ""));
      return;
    }
    Version next = next(known, downgrade);
    if (next != null) {
      LOG.atInfo()
          .addKeyValue("cluster-version", next.toString())
          .log("setting up initial cluster version using v3 API");
      propose(new Request.ClusterVersionSet(next.toString()));
    }
  }

  private void propose(Request request) {
    proposing = true;
    proposals.propose(
        Login.MEMBER,
        request,
        outcome -> proposing = false,
        why -> applyLoop.loop().execute(() -> proposing = false));
  }

  private @Nullable Version next(Map<Long, @Nullable String> known, DowngradeInfo downgrade) {
    try {
      return VersionMonitor.clusterVersion(
          machine.membership().clusterVersion(), VersionMonitor.lowest(new ArrayList<>(known.values())), downgrade);
    } catch (SchemaException e) {
      // the cluster version stays unchanged until the downgrade is cancelled
      clusterTrouble = tell("failed to monitor cluster version", e, clusterTrouble);
      return null;
    }
  }

  /// Logs a warning unless it equals `before`, and returns its text.
  private static String tell(String what, SchemaException trouble, String before) {
    String text = String.valueOf(trouble.getMessage());
    if (!text.equals(before)) {
      LOG.atWarn().addKeyValue("error", text).log(what);
    }
    return text;
  }

  private void tellReady(DowngradeInfo downgrade) {
    LOG.atInfo()
        .addKeyValue("target-version", downgrade.targetVersion())
        .addKeyValue("server-version", config.serverVersion())
        .log("The server is ready to downgrade");
  }

  /// The least version that can read the log from its last snapshot on; null when any can.
  private @Nullable Version logMinimum() {
    logNeeds.headMap(snapshots.lastIndex(), true).clear();
    return logNeeds.isEmpty() ? null : Collections.max(logNeeds.values());
  }

  private void migrate() {
    Version detected = machine.schema().detect(machine.backend().batch().term());
    Version target = VersionMonitor.storageVersion(machine.membership().clusterVersion(), detected);
    if (target == null) {
      return;
    }
    try {
      for (Version step : machine.migrateSchema(target, logMinimum())) {
        LOG.atInfo().addKeyValue("new-storage-version", step.toString()).log("updated storage version");
      }
      storage = machine.schema().recorded();
      DowngradeInfo downgrade = machine.membership().downgradeInfo();
      if (downgrade.enabled()) {
        commits.flush(() -> tellReady(downgrade)); // an operator may stop the member on this message
      }
    } catch (SchemaException e) {
      storageTrouble = tell("failed to update storage version", e, storageTrouble);
    }
  }
}
