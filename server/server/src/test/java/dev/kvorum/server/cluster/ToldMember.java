package dev.kvorum.server.cluster;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.raft.Message;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.wal.SnapStore;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A member that says what it was told to say, whatever the question.
final class ToldMember implements PeerService {
  private final long clusterId;
  private volatile @Nullable Object answer;
  private volatile @Nullable EtcdException refusal;
  private volatile String asked = "";

  ToldMember(long clusterId) {
    this.clusterId = clusterId;
  }

  void says(Object next) {
    answer = next;
    refusal = null;
  }

  void refuses(EtcdException why) {
    refusal = why;
  }

  /// The last question.
  String asked() {
    return asked;
  }

  @SuppressWarnings("unchecked") // the test knows what it asks for
  private <A> void answer(String question, Reply<A> reply) {
    asked = question;
    EtcdException why = refusal;
    if (why == null) {
      reply.complete((A) Objects.requireNonNull(answer, "told what to say"));
    } else {
      reply.refuse(why);
    }
  }

  @Override
  public void members(Caller caller, Reply<RemoteCluster> reply) {
    answer("members", reply);
  }

  @Override
  public void versions(Caller caller, Reply<ServerVersions> reply) {
    answer("versions", reply);
  }

  @Override
  public void isDowngrading(Caller caller, Reply<Boolean> reply) {
    answer("downgrading", reply);
  }

  @Override
  public void renewLease(Caller caller, long id, Reply<Long> reply) {
    answer("renew " + id, reply);
  }

  @Override
  public void leaseTimeToLive(Caller caller, long id, boolean keys, Reply<LeaseTimes> reply) {
    answer("time to live " + id + " " + keys, reply);
  }

  @Override
  public void promoteMember(Caller caller, long id, Reply<List<ClusterMember>> reply) {
    answer("promote " + id + " by " + caller.token(), reply);
  }

  @Override
  public void hashKv(Caller caller, long revision, Reply<KeyHash> reply) {
    answer("hash " + revision, reply);
  }

  @Override
  public long memberId() {
    return 1;
  }

  @Override
  public long clusterId() {
    return clusterId;
  }

  // ---- Raft's side, which these tests do not use

  @Override
  public boolean isRemoved(long member) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void removed() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void receive(Message message) {
    throw new UnsupportedOperationException();
  }

  @Override
  public SnapStore.Receipt receiveDatabase(long index) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void unreachable(long member) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void ended(long member) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void snapshotSent(long member, boolean success) {
    throw new UnsupportedOperationException();
  }
}
