package dev.kvorum.client;

import dev.kvorum.api.EtcdError;

/// A lease has ended, and with it the keys that hung on it, such as a place in the queue for a lock. Also
/// thrown when only that place is lost, because its key was deleted.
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
