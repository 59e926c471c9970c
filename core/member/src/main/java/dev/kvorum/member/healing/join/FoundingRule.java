package dev.kvorum.member.healing.join;

import dev.kvorum.env.Clock;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides whether the listed members found a cluster.
final class FoundingRule {
  /// In election timeouts. A running member calls all its peers once in each.
  static final int CALL_WAIT = 3;

  private final MemberConfig config;
  private final Clock clock;
  private final SortedMap<String, List<String>> listed = new TreeMap<>();

  private List<ClusterMember> emptyMembers = List.of();
  private long sinceNanos;

  FoundingRule(MemberConfig config, Clock clock) {
    this.config = config;
    this.clock = clock;
    config.cluster().initial().forEach((name, urls) -> listed.put(name, urls.stream().sorted().toList()));
  }

  /// Equal on members that have the same list and token.
  long hash() {
    return MemberIds.ofBootstrap(List.of(listed.toString()), config.cluster().token());
  }

  /// Takes the answers of one round.
  ///
  /// @return whether all listed members are empty
  boolean observe(long ownId, Answers answers) {
    SortedMap<Long, ClusterMember> byId = new TreeMap<>(Long::compareUnsigned);
    listed.forEach(
        (name, urls) -> {
          boolean isSelf = name.equals(config.name());
          if (isSelf || answers.at(urls).getFoundingHash() == hash()) {
            long id = isSelf ? ownId : answers.at(urls).getMemberId();
            byId.put(id, ClusterMember.voter(id, urls).withAttributes(name, List.of()));
          }
        });
    List<ClusterMember> now = List.copyOf(byId.values());
    if (!now.equals(emptyMembers)) {
      emptyMembers = now;
      sinceNanos = clock.nanos();
    }
    return now.size() == listed.size();
  }

  /// After [#observe] has returned true: the founding, if it is this member's turn. Otherwise null.
  Origin.@Nullable Founder decide(long ownId) {
    boolean hasLasted = clock.nanos() - sinceNanos >= CALL_WAIT * config.raft().electionNanos();
    return hasLasted && config.name().equals(listed.firstKey()) ? new Origin.Founder(ownId, emptyMembers) : null;
  }
}
