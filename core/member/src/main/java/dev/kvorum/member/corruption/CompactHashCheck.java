package dev.kvorum.member.corruption;

import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.state.keys.KvHash;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Compares the members' hashes of a compaction. The majority's hash counts as correct.
///
/// @param found the hash of the leader's own compaction
record CompactHashCheck(long leader, KvHash found) {
  private static final Logger LOG = LoggerFactory.getLogger(CompactHashCheck.class);

  /// Accused when no hash has a majority: then the alarm is about the cluster.
  private static final long NOBODY_KNOWN = 0;

  sealed interface Verdict {
    /// All members have the same hash.
    record Equal() implements Verdict {}

    /// No hash differs, but some members could not be compared.
    record Open() implements Verdict {}

    /// @param accused the members that differ from the majority; only 0 when there is no majority
    record Corrupt(List<Long> accused) implements Verdict {}
  }

  Verdict judge(List<Survey.Answer<KeyHash>> others) {
    Map<Integer, List<Long>> byHash = new TreeMap<>(Integer::compareUnsigned);
    byHash.computeIfAbsent(found.hash(), none -> new ArrayList<>()).add(leader);
    int compared = 0;
    for (Survey.Answer<KeyHash> other : others) {
      String reason = incomparable(other);
      if (!reason.isEmpty()) {
        LOG.atWarn()
            .addKeyValue("number-of-peers", others.size())
            .addKeyValue("leader-id", MemberIds.toHex(leader))
            .addKeyValue("peer-id", MemberIds.toHex(other.member().id()))
            .addKeyValue("reason", reason)
            .log("Skipped peer's hash");
      } else if (other instanceof Survey.Given(ClusterMember member, KeyHash hash)) {
        compared++;
        byHash.computeIfAbsent(hash.hash(), none -> new ArrayList<>()).add(member.id());
      }
    }
    return byHash.size() == 1 ? agreement(compared, others.size()) : dissent(byHash, others.size() + 1);
  }

  /// Why an answer cannot be compared; empty when it can.
  private String incomparable(Survey.Answer<KeyHash> other) {
    return switch (other) {
      case Survey.Missing<KeyHash> ignored -> "no response";
      case Survey.Given(var ignored, KeyHash hash) when hash.compactRevision() != found.compactRevision() ->
          "the peer's CompactRevision %d doesn't match leader's CompactRevision %d"
              .formatted(hash.compactRevision(), found.compactRevision());
      case Survey.Given<KeyHash> ignored -> "";
    };
  }

  private Verdict agreement(int compared, int others) {
    if (compared == others) {
      LOG.atInfo()
          .addKeyValue("number-of-peers-checked", compared)
          .addKeyValue("revision", found.revision())
          .addKeyValue("compactRevision", found.compactRevision())
          .log("successfully checked hash on whole cluster");
      return new Verdict.Equal();
    }
    LOG.atWarn()
        .addKeyValue("number-of-peers-checked", compared)
        .addKeyValue("number-of-peers", others)
        .addKeyValue("revision", found.revision())
        .addKeyValue("compactRevision", found.compactRevision())
        .log("skipped revision in compaction hash check; was not able to check all peers");
    return new Verdict.Open();
  }

  private Verdict dissent(Map<Integer, List<Long>> byHash, int members) {
    boolean majority = byHash.values().removeIf(same -> same.size() > members / 2);
    if (!majority) {
      error()
          .log(
              "Detected compaction hash mismatch but cannot identify the corrupted members, so intentionally set the"
                  + " memberID as 0");
    }
    byHash.forEach(
        (hash, holders) ->
            error()
                .addKeyValue("peer-hash", Integer.toUnsignedLong(hash))
                .addKeyValue("peer-ids", holders.stream().map(MemberIds::toHex).collect(Collectors.joining(",")))
                .addKeyValue("quorum-exist", majority)
                .log("Detected compaction hash mismatch"));
    return new Verdict.Corrupt(
        majority ? byHash.values().stream().flatMap(List::stream).toList() : List.of(NOBODY_KNOWN));
  }

  private LoggingEventBuilder error() {
    return LOG.atError()
        .addKeyValue("leader-id", MemberIds.toHex(leader))
        .addKeyValue("leader-revision", found.revision())
        .addKeyValue("leader-compact-revision", found.compactRevision())
        .addKeyValue("leader-hash", Integer.toUnsignedLong(found.hash()));
  }
}
