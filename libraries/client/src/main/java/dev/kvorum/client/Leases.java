package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.Request.Effect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Leases. A lease expires, and its keys are deleted, if it is not renewed within its time to live. [#keep] returns a
/// lease that is renewed until it is closed. The caller must renew other leases.
public final class Leases {
  static final String RENEWAL = "etcdserverpb.Lease/LeaseKeepAlive";

  private final Requests requests;

  Leases(Requests requests) {
    this.requests = requests;
  }

  /// Grants a lease and keeps it alive until it is closed.
  ///
  /// @param ttl the time to live after each renewal, in whole seconds; the cluster may grant a longer one
  public Lease keep(Duration ttl) {
    long askedNanos = requests.scheduler().nanos();
    Granted granted = grant(ttl);
    return new Lease(requests, granted.id(), granted.ttl().toNanos(), askedNanos);
  }

  /// Keeps alive a lease that exists.
  ///
  /// @throws LeaseLostException if the lease does not exist
  public Lease keep(long id) {
    long askedNanos = requests.scheduler().nanos();
    return new Lease(requests, id, renew(id).toNanos(), askedNanos);
  }

  /// Grants a lease without automatic renewal.
  ///
  /// The client chooses a random ID, so a retry after a lost response cannot grant a second lease.
  public Granted grant(Duration ttl) {
    return grant(ttl, 1 + requests.scheduler().random().nextLong(Long.MAX_VALUE - 1));
  }

  public Granted grant(Duration ttl, long id) {
    ProtoWriter out = new ProtoWriter(32);
    out.number(Pb.LeaseGrantRequest.TTL, Math.max(1, ttl.toSeconds()));
    out.number(Pb.LeaseGrantRequest.ID, id);
    return requests.await(
        Request.settledBy(
            EtcdError.LEASE_EXIST,
            new Granted(id, Duration.ofSeconds(Math.max(1, ttl.toSeconds()))),
            "etcdserverpb.Lease/LeaseGrant",
            out.toByteArray(),
            in -> {
              Counts counts = Counts.read(in);
              return new Granted(counts.id, Duration.ofSeconds(counts.ttl));
            }));
  }

  /// Renews a lease once.
  ///
  /// @return the time to live after the renewal
  /// @throws LeaseLostException if the lease does not exist
  public Duration renew(long id) {
    Duration left =
        requests.await(
            Request.of(
                Effect.REPEATABLE,
                RENEWAL,
                Request.withNumber(Pb.LeaseKeepAliveRequest.ID, id),
                in -> Duration.ofSeconds(Counts.read(in).ttl)));
    if (left.isNegative() || left.isZero()) {
      throw new LeaseLostException(id);
    }
    return left;
  }

  /// Revokes a lease and deletes its keys. If a retry after a lost response finds no lease, the call succeeds.
  public void revoke(long id) {
    byte[] message = Request.withNumber(Pb.LeaseRevokeRequest.ID, id);
    requests.await(
        Request.settledBy(EtcdError.LEASE_NOT_FOUND, true, "etcdserverpb.Lease/LeaseRevoke", message, in -> true));
  }

  public State state(long id) {
    ProtoWriter out = new ProtoWriter(16);
    out.number(Pb.LeaseTimeToLiveRequest.ID, id);
    out.flag(Pb.LeaseTimeToLiveRequest.KEYS, true);
    return requests.await(
        Request.of(
            Effect.READ,
            "etcdserverpb.Lease/LeaseTimeToLive",
            out.toByteArray(),
            in -> {
              Counts counts = Counts.read(in);
              Namespace namespace = requests.namespace();
              List<Bytes> keys = counts.keys.stream().filter(namespace::contains).map(namespace::remove).toList();
              return new State(id, Duration.ofSeconds(counts.ttl), Duration.ofSeconds(counts.grantedTtl), keys);
            }));
  }

  /// The IDs of all leases in the cluster.
  public List<Long> list() {
    return requests.await(
        Request.of(Effect.READ, "etcdserverpb.Lease/LeaseLeases", new byte[0], Leases::ids));
  }

  private static List<Long> ids(ProtoReader in) throws WireFormatException {
    List<Long> ids = new ArrayList<>();
    while (in.find(Pb.LeaseLeasesResponse.LEASES)) {
      ids.add(in.message().findNumber(Pb.LeaseStatus.ID));
    }
    return ids;
  }

  /// @param ttl the granted time to live, which may be longer than requested
  public record Granted(long id, Duration ttl) {}

  /// The state of a lease.
  ///
  /// @param left the remaining time to live; negative if the lease does not exist
  /// @param granted the TTL after each renewal
  /// @param keys the keys that are attached to the lease; in a namespace, only the keys of that namespace
  public record State(long id, Duration left, Duration granted, List<Bytes> keys) {}

  /// What the answers of the lease service share: id and time to live have the same numbers in all of them.
  static final class Counts {
    long id;
    long ttl;
    private long grantedTtl;
    private final List<Bytes> keys = new ArrayList<>();

    static Counts read(ProtoReader in) throws WireFormatException {
      Counts counts = new Counts();
      for (int field = in.next(); field != 0; field = in.next()) {
        switch (field) {
          case Pb.LeaseTimeToLiveResponse.ID -> counts.id = in.number();
          case Pb.LeaseTimeToLiveResponse.TTL -> counts.ttl = in.number();
          case Pb.LeaseTimeToLiveResponse.GRANTED_TTL -> {
            if (in.is(ProtoReader.VARINT)) {
              counts.grantedTtl = in.number();
            } else {
              in.skip(); // of a grant: a text that etcd never sets
            }
          }
          case Pb.LeaseTimeToLiveResponse.KEYS -> counts.keys.add(Bytes.wrap(in.bytes()));
          default -> in.skip();
        }
      }
      return counts;
    }
  }
}
