package dev.kvorum.server.peer;

import dev.kvorum.env.Disks;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.raft.Message;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.wal.SnapStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;

/// A member that only keeps what it hears.
final class StubMember implements PeerService {
  static final long CLUSTER = 0xe1efa7880d34c317L;

  final BlockingQueue<Message> received = new LinkedBlockingQueue<>();
  final BlockingQueue<Long> unreachable = new LinkedBlockingQueue<>();
  final BlockingQueue<Long> ended = new LinkedBlockingQueue<>();
  final BlockingQueue<Boolean> snapshotsSent = new LinkedBlockingQueue<>();
  final CountDownLatch toldOfRemoval = new CountDownLatch(1);
  final Set<Long> removed = ConcurrentHashMap.newKeySet();
  private final long id;
  /// Where databases go.
  volatile SnapStore snapshots;

  StubMember(long id, Path directory) {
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

  // ---- Questions, which come another way

  private static UnsupportedOperationException unasked() {
    return new UnsupportedOperationException("not raft's business");
  }

  @Override
  public void members(Caller caller, Reply<RemoteCluster> reply) {
    throw unasked();
  }

  @Override
  public void versions(Caller caller, Reply<ServerVersions> reply) {
    throw unasked();
  }

  @Override
  public void isDowngrading(Caller caller, Reply<Boolean> reply) {
    throw unasked();
  }

  @Override
  public void renewLease(Caller caller, long lease, Reply<Long> reply) {
    throw unasked();
  }

  @Override
  public void leaseTimeToLive(Caller caller, long lease, boolean keys, Reply<LeaseTimes> reply) {
    throw unasked();
  }

  @Override
  public void promoteMember(Caller caller, long member, Reply<List<ClusterMember>> reply) {
    throw unasked();
  }

  @Override
  public void hashKv(Caller caller, long revision, Reply<KeyHash> reply) {
    throw unasked();
  }
}
