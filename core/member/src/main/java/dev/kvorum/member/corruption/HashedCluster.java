package dev.kvorum.member.corruption;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.state.keys.KvHash;
import dev.kvorum.state.membership.ClusterMember;
import java.util.List;
import java.util.function.Consumer;

/// The cluster as [CorruptionChecks] sees it: members whose keys have hashes. Called on the checks' loop; answers come
/// from any thread.
public interface HashedCluster {
  /// Who compares.
  long memberId();

  /// Everybody else, learners included.
  List<ClusterMember> others();

  /// The hash of this member's own keys at `revision`, 0 for the current one.
  void hash(long revision, Reply<KeyHash> reply);

  /// The same of another member's. Refused when it does not answer in time.
  void hashOf(ClusterMember other, long revision, Reply<KeyHash> reply);

  /// What this member's newest compactions found, by revision.
  List<KvHash> compactionHashes();

  /// Runs `then` once this member has applied everything that was committed when it was asked.
  void whenUpToDate(Runnable then, Consumer<EtcdException> refused);

  /// Raises the CORRUPT alarm for `member`; 0 when nobody can say who is wrong.
  void accuse(long member);
}
