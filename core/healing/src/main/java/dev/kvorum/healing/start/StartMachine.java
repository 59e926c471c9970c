package dev.kvorum.healing.start;

import dev.kvorum.env.World;
import dev.kvorum.healing.join.ForcedStart;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.healing.join.StartupLinks;
import dev.kvorum.healing.succession.Succession;
import dev.kvorum.member.bootstrap.ForceCheck;
import dev.kvorum.member.bootstrap.RestoreSource;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingLog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Runs the [Step]s of a start, on the starting thread, until the member is [StartState#RUNNING]. Healing, the
/// automatic restore and `etcdctl cluster` all pass through it.
public final class StartMachine {
  private final World world;
  private final MemberConfig flags;
  private final StartupLinks links;
  private final @Nullable RestoreSource backup;
  private final Succession succession;
  private final HealingLog log;
  private final ForceCheck force;
  /// Whether a voter that is to be a read replica has tried to give up its vote in this start.
  private boolean hasTriedToLeave;

  private StartMachine(
      World world, MemberConfig flags, StartupLinks links, @Nullable RestoreSource backup, Succession succession,
      HealingLog log, ForceCheck force) {
    this.world = world;
    this.flags = flags;
    this.links = links;
    this.backup = backup;
    this.succession = succession;
    this.log = log;
    this.force = force;
  }

  /// @param links the other members get answers through them from the beginning of the start
  /// @param backup what the members restore when all of them are empty; null to found an empty cluster then
  public static Startup through(StartupLinks links, @Nullable RestoreSource backup, Succession succession) {
    return ForcedStart.around(
        links,
        force -> (world, flags, log) -> new StartMachine(world, flags, links, backup, succession, log, force).run());
  }

  private Startup.Result run() throws IOException {
    succession.begin(log);
    Step step = new Opening(this, false);
    try {
      while (!(step instanceof Running running)) {
        step = step.run();
        succession.status().moveTo(step.state());
      }
      return running.result();
    } catch (IOException | RuntimeException e) {
      step.close();
      throw e;
    }
  }

  /// Reads the member's role anew, and begins to answer the other members.
  Attempt newAttempt() {
    Roles roles = new Roles(flags, succession::lineage);
    MemberConfig config = roles.config(roles.isReplica());
    return new Attempt(
        this, world, config, roles, log, force, succession, new StartupPeers(links, config, world.clock(), succession),
        new Restoration(world.disk(), config, backup, log));
  }

  Succession succession() {
    return succession;
  }

  boolean hasTriedToLeave() {
    return hasTriedToLeave;
  }

  void triesToLeave() {
    hasTriedToLeave = true;
  }
}
