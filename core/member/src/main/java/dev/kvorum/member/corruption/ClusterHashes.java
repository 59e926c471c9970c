package dev.kvorum.member.corruption;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.Login;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.consensus.Proposals;
import dev.kvorum.member.consensus.ReadIndex;
import dev.kvorum.member.maintenance.KeyHasher;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.keys.KvHash;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.function.Consumer;

/// What the corruption checks ask of this member and, through its links, of the others. On the apply loop.
public final class ClusterHashes implements HashedCluster {
  private final long memberId;
  private final ApplyLoop applyLoop;
  private final ReadIndex readIndex;
  private final KeyHasher hasher;
  private final Proposals proposals;
  private final PeerLinks links;
  private final long timeoutNanos;

  /// @param timeoutNanos how long another may take for an answer
  public ClusterHashes(
      long memberId,
      ApplyLoop applyLoop,
      ReadIndex readIndex,
      KeyHasher hasher,
      Proposals proposals,
      PeerLinks links,
      long timeoutNanos) {
    this.memberId = memberId;
    this.applyLoop = applyLoop;
    this.readIndex = readIndex;
    this.hasher = hasher;
    this.proposals = proposals;
    this.links = links;
    this.timeoutNanos = timeoutNanos;
  }

  @Override
  public long memberId() {
    return memberId;
  }

  @Override
  public List<ClusterMember> others() {
    return applyLoop.machine().membership().view().members().stream()
        .filter(member -> member.id() != memberId)
        .toList();
  }

  @Override
  public void hash(long revision, Reply<KeyHash> reply) {
    hasher.hash(revision, reply);
  }

  @Override
  public void hashOf(ClusterMember other, long revision, Reply<KeyHash> reply) {
    links.ask(other.id(), (peer, there) -> peer.hashKv(Caller.LOCAL, revision, there), timeoutNanos, reply);
  }

  @Override
  public List<KvHash> compactionHashes() {
    return applyLoop.machine().keys().compactionHashes();
  }

  @Override
  public void whenUpToDate(Runnable then, Consumer<EtcdException> refused) {
    readIndex.await(applyLoop.loop(), then, refused);
  }

  /// Nobody waits for the outcome: a check that finds the same raises it again, which changes nothing.
  @Override
  public void accuse(long member) {
    proposals.propose(
        Login.MEMBER,
        new Request.Alarm(Request.Alarm.Action.ACTIVATE, member, AlarmType.CORRUPT), outcome -> {}, why -> {});
  }
}
