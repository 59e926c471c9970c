package dev.kvorum.member.peer;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.schema.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The requests between members other than Raft messages. Each is an HTTP request in etcd.
///
/// `caller` is the client whose request is forwarded, or [Caller#LOCAL] for the member itself. A refusal is the error
/// that the asked member returned. Any thread; never blocks.
public interface PeerApi {
  /// The membership, as the asked member knows it.
  void members(Caller caller, Reply<RemoteCluster> reply);

  /// The member's server, cluster and storage versions.
  void versions(Caller caller, Reply<ServerVersions> reply);

  /// @param cluster null when not decided
  /// @param storage null when its db records none
  record ServerVersions(Version server, @Nullable Version cluster, @Nullable Version storage) {}

  /// Whether a downgrade is enabled; a linearizable read.
  void isDowngrading(Caller caller, Reply<Boolean> reply);

  /// Renews a lease on the leader, which answers with its time to live in seconds; `LEASE_NOT_FOUND` when it is gone.
  void renewLease(Caller caller, long id, Reply<Long> reply);

  /// What the leader knows of a lease; `LEASE_NOT_FOUND` when there is none.
  void leaseTimeToLive(Caller caller, long id, boolean keys, Reply<LeaseTimes> reply);

  /// @param keys in byte order, empty unless asked for
  record LeaseTimes(long remainingSeconds, long grantedSeconds, List<Bytes> keys) {}

  /// Promotes a learner, on the leader. Returns the resulting members.
  void promoteMember(Caller caller, long id, Reply<List<ClusterMember>> reply);

  /// The hash of the key space at `revision`, or at the current one when 0.
  void hashKv(Caller caller, long revision, Reply<KeyHash> reply);

  /// @param currentRevision of the member asked
  record KeyHash(long currentRevision, int hash, long compactRevision, long hashRevision) {
    /// Whether two hashes of one revision show different keys. After different compactions, they show nothing.
    public boolean contradicts(KeyHash other) {
      return compactRevision == other.compactRevision && hash != other.hash;
    }
  }

  /// Carries a [PeerMethod]. etcd refuses with `UNIMPLEMENTED`. Of any other refusal, only the text is sure to arrive.
  default void call(String method, byte[] request, Reply<byte[]> reply) {
    reply.refuse(EtcdException.of(GrpcCode.UNIMPLEMENTED, "unknown method"));
  }
}
