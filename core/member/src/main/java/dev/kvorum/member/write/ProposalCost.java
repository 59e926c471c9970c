package dev.kvorum.member.write;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Resource;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.util.List;

/// An estimate of the work that a proposal causes on every member. The unit is the work for one byte of the log.
///
/// The keys in a range are counted in the newest view. Deleted keys are not counted.
///
/// @param ofLog for the entry and its bytes
/// @param ofApply for the operations of a transaction, and the keys that it compares or deletes, or that a lease has
record ProposalCost(long ofLog, long ofApply) {
  /// The work for an entry besides its bytes.
  static final int ENTRY = 1024;

  private static final int OPERATION = 256;
  private static final int DELETED_KEY = 256;

  /// For reading a record. A compare that needs only the index counts the same.
  private static final int COMPARED_KEY = 128;

  /// With the default window, that is the deletion of 16,384 keys.
  private static final long COSTLY_WINDOWS = 32;

  static ProposalCost of(Request request, int bytes, AppliedState state) {
    long ofApply =
        switch (request) {
          case Request.Op op -> ofKeys(op, state);
          case Request.LeaseRevoke revoke -> DELETED_KEY * state.roughKeyCountOfLease(revoke.id());
          default -> 0;
        };
    return new ProposalCost(ENTRY + (long) bytes, ofApply);
  }

  long total() {
    return ofLog + ofApply;
  }

  /// See [LogAdmission].
  boolean isCostly(MemberConfig config) {
    return config.requests().isFair() && ofApply >= costlyMin(config);
  }

  static long costlyMin(MemberConfig config) {
    return COSTLY_WINDOWS * config.batches().windowCost();
  }

  Resource resource() {
    return ofApply > ofLog ? Resource.APPLY : Resource.LOG;
  }

  private static long ofKeys(Request.Op op, AppliedState state) {
    if (op instanceof Request.DeleteRange delete) {
      return DELETED_KEY * count(delete.keys(), state);
    }
    if (!(op instanceof Request.Txn txn)) {
      return 0;
    }
    long cost = Math.max(ofBranch(txn.success(), state), ofBranch(txn.failure(), state));
    for (Compare compare : txn.compares()) {
      cost += COMPARED_KEY * count(compare.keys(), state);
    }
    return cost;
  }

  private static long ofBranch(List<Request.Op> ops, AppliedState state) {
    long cost = 0;
    for (Request.Op op : ops) {
      cost += OPERATION + ofKeys(op, state);
    }
    return cost;
  }

  private static long count(KeyRange keys, AppliedState state) {
    if (keys.isSingle()) {
      return 1;
    }
    try (KvView view = state.view()) {
      return view.count(keys, 0);
    } catch (EtcdException stopped) {
      return 0; // the member has stopped, and refuses the proposal
    }
  }
}
