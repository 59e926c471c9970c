package dev.kvorum.sim.cluster;

import dev.kvorum.backup.ship.BackupTarget;
import dev.kvorum.backup.ship.ContinuousBackup;
import dev.kvorum.backup.start.AutoRestore;
import dev.kvorum.backup.start.StoreReader;
import dev.kvorum.healing.Healing;
import dev.kvorum.healing.start.StartMachine;
import dev.kvorum.healing.succession.Succession;
import dev.kvorum.member.Extension;
import dev.kvorum.member.Member;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.bootstrap.RestoreSource;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.sim.net.SimLinks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Puts the member of one simulated process together, with the extensions that a real process has.
final class MemberParts {
  private final MemberContext context;
  private final MemberConfig config;
  private final SimLinks net;
  private final @Nullable BackupTarget target;
  private final @Nullable RestoreSource source;
  private final Succession succession;
  private @Nullable MemberView view;

  MemberParts(Cluster cluster, Node node, MemberContext context, SimLinks net, Succession.Listener listener) {
    this.context = context;
    this.config = node.config();
    this.net = net;
    this.target = cluster.backupOf(node);
    BackupAccess backup = null;
    if (target != null) {
      context.memory().planBackup();
      backup = new StoreReader(context.world().disk(), config, target, Runnable::run);
    }
    this.source =
        target != null && cluster.restoresAutomatically() && !node.isReadReplica()
            ? new AutoRestore(context.world(), config, target, Runnable::run)
            : null;
    this.succession = new Succession(context, config, net.startup(), backup, listener);
  }

  Succession succession() {
    return succession;
  }

  /// Null before the member has started.
  @Nullable MemberView view() {
    return view;
  }

  /// @param origin for a member without `--self-heal`
  Member start(FirstStart origin) throws IOException {
    Startup startup =
        config.healing().autoJoin()
            ? StartMachine.through(net.startup(), source, succession)
            : succession.guard(Startup.of(origin));
    return Member.start(context, config, startup, this::extensions);
  }

  private List<Extension> extensions(MemberView local, MemberActions actions) {
    view = local;
    List<Extension> extensions = new ArrayList<>();
    extensions.add(new Healing(local, actions, succession.status()));
    extensions.add(succession.extension(local, actions));
    if (target != null) {
      extensions.add(new ContinuousBackup(local, target));
    }
    return extensions;
  }
}
