package dev.kvorum.member.bootstrap;

import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;

/// Finds out how a member comes to its cluster. Asked once, when it starts and its directory holds nothing yet; later
/// starts go by the log.
@FunctionalInterface
public interface FirstStart {
  /// May ask others, and wait for them.
  ///
  /// @throws IOException when there is no way in
  Origin origin() throws IOException;

  /// Founds the cluster that `config` names, without asking anybody.
  static FirstStart founding(MemberConfig config) {
    return () -> Origin.Founder.of(config.name(), config.cluster().initial(), config.cluster().token());
  }
}
