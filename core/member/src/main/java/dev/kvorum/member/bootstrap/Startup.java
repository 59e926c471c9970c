package dev.kvorum.member.bootstrap;

import dev.kvorum.env.World;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingLog;
import java.io.IOException;

/// How a member gets from its data directory into its cluster.
@FunctionalInterface
public interface Startup {
  /// Blocks until the member may take part in Raft.
  Result open(World world, MemberConfig config, HealingLog log) throws IOException;

  /// @param config what the member runs with. An operator's command can have changed its role
  record Result(Bootstrap boot, Check check, MemberConfig config) {}

  /// What the other members have said about the data directory.
  enum Check {
    /// They were not asked, as in etcd. Such a start cannot replace damaged data.
    NONE,
    /// A leader has confirmed the directory, or no confirmation is needed.
    SETTLED,
    /// `--force-new-cluster` has removed them.
    FORCED,
    /// No leader has answered, so the directory may still turn out to be outdated.
    NO_LEADER,
    /// The same, and all members start on copies of their directories.
    ALL_COPIES;

    public boolean isUnconfirmed() {
      return this == NO_LEADER || this == ALL_COPIES;
    }

    /// Whether the next start of this kind would replace damaged data.
    public boolean replacesData(MemberConfig config) {
      return this != NONE && config.healing().selfHeal();
    }
  }

  /// etcd's start.
  static Startup of(FirstStart firstStart) {
    return of(firstStart, ForceCheck.ALWAYS);
  }

  static Startup of(FirstStart firstStart, ForceCheck force) {
    return (world, config, log) ->
        new Result(Bootstrap.run(world, config, firstStart, log, force), Check.NONE, config);
  }
}
