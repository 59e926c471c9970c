package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.peer.PeerMethods;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where `etcdctl cluster` can intervene in an [AutoStart]. The thread that starts the member calls the methods.
public interface StartHooks {
  StartHooks NONE = new StartHooks() {};

  /// Begins the [AutoStart] again, because what it has relied on has changed.
  final class StartAgainException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  /// The default instance if there is none. Any thread.
  default Lineage lineage() {
    return Lineage.getDefaultInstance();
  }

  /// Before the data directory is read. Blocks while the member is pledged to a plan.
  ///
  /// @return whether the member has just founded a successor
  default boolean begin(HealingLog log) throws IOException {
    return false;
  }

  default void serve(PeerMethods methods) {}

  /// @param boot null if the member has no usable data
  /// @throws StartAgainException if the member is pledged to a plan
  default void opened(@Nullable Bootstrap boot) throws IOException {}

  /// After each round of questions to the other members.
  default void heard(List<MemberStatus> statuses) throws IOException {}

  /// @param obstacle null if the wait is part of an ordinary start
  default void waits(@Nullable Obstacle obstacle) {}
}
