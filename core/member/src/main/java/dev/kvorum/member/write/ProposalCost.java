package dev.kvorum.member.write;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.WriteBacklog;
import dev.kvorum.member.request.Resource;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.function.Supplier;

/// An estimate of the work that a proposal causes on every member. The unit is the work for one byte of the log.
///
/// The keys in a range are counted in the newest view. The keys of a lease and deleted keys are not counted.
///
/// @param ofLog for the entry and its bytes
/// @param ofApply for the operations of a transaction, and the keys that it compares or deletes
record ProposalCost(long ofLog, long ofApply) {
  private static final int OPERATION = 256;
  private static final int DELETED_KEY = 256;

  /// For reading a record. A compare that needs only the index counts the same, so that it becomes costly as early. A
  /// series of those would otherwise fill the pauses between costly entries, and slower members would fall behind.
  private static final int COMPARED_KEY = 128;

  /// With the default window, that is the deletion of 16,384 keys.
  private static final long COSTLY_WINDOWS = 32;

  /// @param views asked only for a request with a range
  static ProposalCost of(Request request, int bytes, Supplier<KvView> views) {
    long ofLog = WriteBacklog.ENTRY_COST + (long) bytes;
    return new ProposalCost(ofLog, request instanceof Request.Op op ? ofKeys(op, views) : 0);
  }

  long total() {
    return ofLog + ofApply;
  }

  /// See [HeldProposals].
  boolean isCostly(MemberConfig config) {
    return config.requests().isFair() && ofApply >= COSTLY_WINDOWS * config.batches().windowCost();
  }

  Resource resource() {
    return ofApply > ofLog ? Resource.APPLY : Resource.LOG;
  }

  private static long ofKeys(Request.Op op, Supplier<KvView> views) {
    if (op instanceof Request.DeleteRange delete) {
      return DELETED_KEY * count(delete.keys(), views);
    }
    if (!(op instanceof Request.Txn txn)) {
      return 0;
    }
    long cost = Math.max(ofBranch(txn.success(), views), ofBranch(txn.failure(), views));
    for (Compare compare : txn.compares()) {
      cost += COMPARED_KEY * count(compare.keys(), views);
    }
    return cost;
  }

  private static long ofBranch(List<Request.Op> ops, Supplier<KvView> views) {
    long cost = 0;
    for (Request.Op op : ops) {
      cost += OPERATION + ofKeys(op, views);
    }
    return cost;
  }

  private static long count(KeyRange keys, Supplier<KvView> views) {
    if (keys.isSingle()) {
      return 1;
    }
    try (KvView view = views.get()) {
      return view.count(keys, 0);
    } catch (EtcdException stopped) {
      return 0; // the member has stopped, and refuses the proposal
    }
  }
}
