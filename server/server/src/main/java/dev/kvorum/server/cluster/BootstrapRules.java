package dev.kvorum.server.cluster;

import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.founding.FoundingRules;
import dev.kvorum.server.config.founding.UrlComparison;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// Validates the settings for a member's first start, with etcd's messages. Later starts use the data directory
/// instead.
///
/// @param founding also used for a running cluster, whose entry for this member must match the member's settings
record BootstrapRules(ServerConfig config, FoundingRules founding) {
  /// @param cluster peer URLs by the name of their member: as given, or as discovered
  /// @param urls compares them
  BootstrapRules(ServerConfig config, Map<String, List<GoUrl>> cluster, UrlComparison urls) {
    this(config, new FoundingRules(config.name(), config.listeners().advertisePeer(), cluster, urls));
  }

  /// @throws IOException when no cluster can be founded that way
  void requireFounding() throws IOException {
    founding.require();
    requireRoomForLearners(0);
  }

  /// @throws IOException when no cluster can be joined that way
  void requireJoining() throws IOException {
    founding.requireLocalName();
    FoundingRules.requireEachUrlOnce("initial cluster", founding.cluster());
    if (!config.discovery().endpoints().isEmpty()) {
      throw new IOException("discovery URL should not be set when joining existing initial cluster");
    }
  }

  /// @param learners the current number of learners
  void requireRoomForLearners(long learners) throws IOException {
    if (learners > config.maxLearners()) {
      throw new IOException("membership: too many learner members in cluster");
    }
  }
}
