package dev.kvorum.server.peer;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disks;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.wal.SnapStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/// A member that records the Raft messages it gets, and gives the answer that a test has set to every question.
public final class StubMember implements PeerService {
  public static final long CLUSTER = 0xe1efa7880d34c317L;

  final BlockingQueue<Message> received = new LinkedBlockingQueue<>();
  final BlockingQueue<Long> unreachable = new LinkedBlockingQueue<>();
  final BlockingQueue<Long> ended = new LinkedBlockingQueue<>();
  final BlockingQueue<Boolean> snapshotsSent = new LinkedBlockingQueue<>();
  final CountDownLatch toldOfRemoval = new CountDownLatch(1);
  final Set<Long> removed = ConcurrentHashMap.newKeySet();
  private final long id;
  private volatile @Nullable Object answer;
  private volatile @Nullable EtcdException refusal;
  private volatile String asked = "";
  /// Where databases go.
  volatile SnapStore snapshots;

  public StubMember(long id, Path directory) {
    this.id = id;
    this.snapshots = new SnapStore(Disks.ofThisMachine(), directory);
  }

  @Override
  public long memberId() {
    return id;
  }

  @Override
  public long clusterId() {
    return CLUSTER;
  }

  @Override
  public boolean isRemoved(long member) {
    return removed.contains(member);
  }

  @Override
  public void removed() {
    toldOfRemoval.countDown();
  }

  @Override
  public void receive(Message message) {
    received.add(message);
  }

  @Override
  public SnapStore.Receipt receiveDatabase(long index) throws IOException {
    return snapshots.receiveDatabase(index);
  }

  @Override
  public void told(Bytes note) {}

  @Override
  public void unreachable(long member) {
    unreachable.add(member);
  }

  @Override
  public void ended(long member) {
    ended.add(member);
  }

  @Override
  public void snapshotSent(long member, boolean success) {
    snapshotsSent.add(success);
  }

  public void says(Object next) {
    answer = next;
    refusal = null;
  }

  public void refuses(EtcdException why) {
    refusal = why;
  }

  /// The last question.
  public String asked() {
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
}
