package dev.kvorum.member.healing.join;

import dev.kvorum.env.World;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.bootstrap.DamageMarker;
import dev.kvorum.member.bootstrap.DamagedDataException;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.peer.StartupLinks;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.wal.Wal;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The start of a member with `--initial-cluster-state=auto`: on its data if that is sound and current, and otherwise
/// as a [Candidate].
public final class AutoStart {
  private final World world;
  private final MemberConfig config;
  private final HealingLog log;
  private final StartupPeers peers;
  private final OwnData data;
  private final CopyMarker copyMarker;

  private OutdatedCheck.Result check = OutdatedCheck.Result.SETTLED;

  /// From here on, the other members get answers.
  public AutoStart(World world, MemberConfig config, StartupLinks links, HealingLog log) {
    this.world = world;
    this.config = config;
    this.log = log;
    this.peers = new StartupPeers(links, config, world.clock(), log);
    this.data = new OwnData(world.disk(), config);
    this.copyMarker = new CopyMarker(world.disk(), config);
  }

  /// Blocks until the member may take part in Raft.
  public Bootstrap run() throws IOException {
    Bootstrap resumed;
    try {
      resumed = resume();
    } catch (IOException e) {
      if (!replacesData() || !DamagedDataException.isDamage(e)) {
        throw e;
      }
      return enter(replaceData(String.valueOf(e.getMessage())));
    }
    return resumed != null ? resumed : enter(new Candidate(world, config, peers, false).awaitOrigin());
  }

  /// Whether a start on damaged data leads to a replacement of that data.
  public boolean replacesData() {
    return config.healing().selfHeal();
  }

  /// Whether the member has started on a copy of its directory, as all other members have.
  public boolean runsOnCopy() {
    return check == OutdatedCheck.Result.ALL_COPIES;
  }

  /// Whether no leader has answered, so that the directory may still turn out to be outdated.
  public boolean isUnconfirmed() {
    return check != OutdatedCheck.Result.SETTLED;
  }

  /// @return null if the member has no data
  private @Nullable Bootstrap resume() throws IOException {
    Bootstrap boot = Bootstrap.resumeIfAny(world, config, log);
    if (boot == null) {
      if (Wal.exists(world.disk(), config.walDir())) {
        data.discardUnusedLog();
      }
      return null;
    }
    try {
      if (!config.cluster().forceNew()) {
        check = new OutdatedCheck(config, peers, copyMarker, boot).run();
      }
    } catch (IOException | RuntimeException e) {
      boot.close();
      throw e;
    }
    return marked(boot);
  }

  private Origin replaceData(String finding) throws IOException {
    DamageMarker marker = new DamageMarker(world.disk(), config);
    log.report(HealingStep.DAMAGE_FOUND, finding, Quarantine.REPLACEMENT);
    // Once the old ID is removed, only the marker tells this member from one that an operator has removed.
    retry(
        () -> {
          marker.write(finding);
          return marker.file();
        });
    Origin origin = new Candidate(world, config, peers, true).awaitOrigin();
    Path kept = retry(new SetAside(world, config)::move);
    log.report(
        HealingStep.SET_ASIDE,
        finding,
        "the member copies the data of the leader. Examine " + kept + ", and then delete it");
    return origin;
  }

  @FunctionalInterface
  private interface DiskStep {
    Path run() throws IOException;
  }

  /// A process that exited instead would change the membership at each of its restarts.
  private Path retry(DiskStep step) throws InterruptedIOException {
    while (true) {
      try {
        return step.run();
      } catch (IOException e) {
        peers.waitBecause(Obstacles.diskFailure(e));
      }
    }
  }

  private Bootstrap enter(Origin origin) throws IOException {
    String identity =
        "member " + MemberIds.toHex(origin.memberId()) + " of cluster " + MemberIds.toHex(origin.clusterId());
    if (origin instanceof Origin.Founder) {
      log.report(HealingStep.FOUNDED, "all listed members are empty", "this member starts as " + identity);
    } else {
      log.report(
          HealingStep.JOINED,
          "the cluster exists, and this member has no data",
          "it starts as " + identity + ", and votes when it has caught up");
    }
    return marked(Bootstrap.run(world, config, () -> origin, log));
  }

  /// The ID must not outlive the WAL as that of a candidate.
  private Bootstrap marked(Bootstrap boot) throws IOException {
    try {
      data.candidateId().clear();
      copyMarker.markOriginal();
      return boot;
    } catch (IOException | RuntimeException e) {
      boot.close();
      throw e;
    }
  }
}
