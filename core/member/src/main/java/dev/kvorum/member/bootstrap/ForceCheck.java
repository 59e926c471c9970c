package dev.kvorum.member.bootstrap;

import dev.kvorum.member.peer.RemoteCluster;
import java.io.IOException;

/// Decides whether `--force-new-cluster` takes effect. Called once, before the log is changed.
@FunctionalInterface
public interface ForceCheck {
  ForceCheck ALWAYS = (memberId, stored) -> true;

  /// May contact other members and block.
  ///
  /// @param stored the cluster as the data directory has it
  boolean allows(long memberId, RemoteCluster stored) throws IOException;
}
