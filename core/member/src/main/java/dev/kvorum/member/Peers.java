package dev.kvorum.member;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.access.Access;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.cluster.ClusterService;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.Damage;
import dev.kvorum.member.lease.LeaseService;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.schema.Version;
import dev.kvorum.wal.SnapStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The service that peers call. Any thread.
final class Peers implements PeerService {
  private final MemberConfig config;
  private final Replica replica;
  private final SnapStore snapStore;
  private final Admission admission;
  private final LeaseService leases;
  private final ClusterService cluster;

  Peers(
      MemberConfig config,
      Replica replica,
      SnapStore snapStore,
      Admission admission,
      LeaseService leases,
      ClusterService cluster) {
    this.config = config;
    this.replica = replica;
    this.snapStore = snapStore;
    this.admission = admission;
    this.leases = leases;
    this.cluster = cluster;
  }

  @Override
  public long memberId() {
    return replica.headers.memberId();
  }

  @Override
  public long clusterId() {
    return replica.headers.clusterId();
  }

  @Override
  public boolean isRemoved(long id) {
    return replica.state.membership().isRemoved(id);
  }

  @Override
  public void removed() {
    if (replica.extensions.stream().noneMatch(Extension::checksRemoval)) {
      replica.removedByOthers();
    }
  }

  @Override
  public void receive(Message message) {
    if (message.to() != memberId() || isRemoved(message.from())) {
      return;
    }
    List<Extension> extensions = replica.extensions;
    for (int i = 0; i < extensions.size(); i++) {
      if (!extensions.get(i).admits(message)) {
        return;
      }
    }
    replica.raftLoop.receive(message);
  }

  @Override
  public void told(Bytes note) {
    replica.peers.receive(note);
  }

  @Override
  public SnapStore.Receipt receiveDatabase(long index) throws IOException {
    List<SnapStore.DatabaseCheck> checks = new ArrayList<>();
    for (Extension extension : replica.extensions) {
      checks.add(extension.receiving(index));
    }
    return snapStore.receiveDatabase(index, checks);
  }

  @Override
  public void unreachable(long id) {
    replica.raftLoop.unreachable(id);
  }

  @Override
  public void ended(long id) {
    replica.raftLoop.ended(id);
  }

  @Override
  public void snapshotSent(long id, boolean success) {
    replica.snapshotSending.ended(id, () -> replica.raftLoop.snapshotSent(id, success));
  }

  // ---- Peer requests ----

  @Override
  public void members(Caller caller, Reply<RemoteCluster> reply) {
    reply.complete(new RemoteCluster(clusterId(), replica.state.membership().members()));
  }

  @Override
  public void versions(Caller caller, Reply<ServerVersions> reply) {
    Version server = Version.parse(config.serverVersion());
    reply.complete(
        new ServerVersions(
            server == null ? Version.SERVER : server, replica.state.clusterVersion(), replica.versions.storage()));
  }

  @Override
  public void isDowngrading(Caller caller, Reply<Boolean> reply) {
    replica.readIndex.await(
        caller, () -> reply.complete(replica.state.membership().downgradeInfo().enabled()), reply::refuse);
  }

  @Override
  public void renewLease(Caller caller, long id, Reply<Long> reply) {
    leases.renewForPeer(id, reply);
  }

  @Override
  public void leaseTimeToLive(Caller caller, long id, boolean keys, Reply<LeaseTimes> reply) {
    leases.timeToLiveForPeer(id, keys, reply);
  }

  @Override
  public void promoteMember(Caller caller, long id, Reply<List<ClusterMember>> reply) {
    admission.admit(Access.ROOT, caller, known -> cluster.promoteHere(id, reply), (known, why) -> reply.refuse(why));
  }

  @Override
  public void call(String method, byte[] request, Reply<byte[]> reply) {
    replica.peerMethods.call(method, request, reply);
  }

  /// A damaged member with self-healing refuses, so that its hash cannot make another member look corrupt.
  @Override
  public void hashKv(Caller caller, long revision, Reply<KeyHash> reply) {
    if (replica.damage.isFound() && config.healing().selfHeal()) {
      reply.refuse(Damage.refusal()); // its hash would fail the initial check of the members that can replace it
    } else if (replica.raftLoop.isStarted()) {
      replica.keyHasher.hash(revision, reply);
    } else {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "the member is starting"));
    }
  }
}
