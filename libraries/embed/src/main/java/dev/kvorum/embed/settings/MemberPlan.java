package dev.kvorum.embed.settings;

import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.node.NodeSettings;
import dev.kvorum.server.MemberSettings;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.wal.WalOptions;
import java.io.IOException;

/// How one embedded member is started.
///
/// @param config has only the listeners that the application has asked for
/// @param heapBytes for the member's [dev.kvorum.member.request.MemoryPlan]
/// @param hasRemotePeers whether the other members are reached through sockets
public record MemberPlan(
    ServerConfig config, long heapBytes, boolean inMemory, boolean hasRemotePeers, boolean manualClock) {
  /// Old segments leave the heap in small steps.
  private static final WalOptions WAL_IN_MEMORY = new WalOptions(1 << 20, 64 << 10, false);

  public String name() {
    return config.name();
  }

  /// Whether the settings name any address to listen on.
  public boolean hasListeners() {
    ServerConfig.Listeners listeners = config.listeners();
    return hasRemotePeers || !listeners.client().isEmpty() || !listeners.metrics().isEmpty();
  }

  public NodeSettings nodeSettings() throws IOException {
    NodeSettings settings = MemberSettings.ofNode(config).withoutLockWait();
    MemberConfig member = settings.member();
    if (inMemory) {
      member = member.withLog(log -> log.withWal(WAL_IN_MEMORY).withFilesMax(1, 1).withPurgeAtSnapshot(true));
    }
    if (manualClock) {
      member = member.withCompaction(compaction -> compaction.withPauseNanos(0)); // a caller may wait for its end
    }
    if (inMemory || manualClock) {
      // No disk can damage the heap, and a clock that jumps by a day would run thousands of passes.
      member = member.withHealing(old -> old.withDetection(old.checksums() && !inMemory, 0, old.compareNanos()));
    }
    return settings.withMember(member);
  }
}
