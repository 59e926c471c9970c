package dev.kvorum.sim.client;

import dev.kvorum.env.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The history of one lease as its owner saw it. No other client uses its key.
public final class Leasing {
  final long id;
  final Bytes key;
  /// As granted.
  long ttlNanos;
  /// The request times of the grant and of the acknowledged renewals, in order.
  final List<Long> renewalsAskedNanos = new ArrayList<>();
  /// The responses to its renewals, in order.
  final List<Renewed> responses = new ArrayList<>();
  /// When the owner knew the lease, or its key, to be gone; 0 while it did not.
  long goneNanos;
  String goneBy = "";

  /// A client counts `ttlNanos` from `sentNanos`.
  public record Renewed(long sentNanos, long ttlNanos) {}

  Leasing(long id, Bytes key) {
    this.id = id;
    this.key = key;
  }

  public long id() {
    return id;
  }

  public long ttlNanos() {
    return ttlNanos;
  }

  /// The request time of the newest acknowledged renewal that was requested by `nanos`.
  public long renewedAskedNanos(long nanos) {
    return renewalsAskedNanos.stream().mapToLong(Long::longValue).filter(asked -> asked <= nanos).max().orElseThrow();
  }

  public List<Renewed> responses() {
    return responses;
  }

  public long goneNanos() {
    return goneNanos;
  }

  public String goneBy() {
    return goneBy;
  }
}
