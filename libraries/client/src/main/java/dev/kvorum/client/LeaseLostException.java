package dev.kvorum.client;

import dev.kvorum.api.EtcdError;

/// A lease has ended, which deletes its keys, such as the key of a waiter for a lock. Also thrown if the lease still
/// exists, but its key in a lock or an election was deleted.
public final class LeaseLostException extends NotDoneException {
  private static final long serialVersionUID = 1L;

  private final long lease;

  LeaseLostException(long lease) {
    super(EtcdError.LEASE_NOT_FOUND.code(), EtcdError.LEASE_NOT_FOUND.message());
    this.lease = lease;
  }

  public long lease() {
    return lease;
  }
}
