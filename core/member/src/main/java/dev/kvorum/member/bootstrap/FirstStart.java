package dev.kvorum.member.bootstrap;

import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;

/// Determines how a member enters its cluster. Called once, when the data directory is empty. Later starts use the log.
@FunctionalInterface
public interface FirstStart {
  /// May contact other members and block.
  ///
  /// @throws IOException when the member can neither found nor join a cluster
  Origin origin() throws IOException;

  /// Founds the cluster that `config` names, without contacting other members.
  static FirstStart founding(MemberConfig config) {
    return () -> Origin.Founder.of(config.name(), config.cluster().initial(), config.cluster().token());
  }
}
