package dev.kvorum.member.config;

import dev.kvorum.state.StateOptions;

/// The step sizes of long work, and the limits of buffers. All are positive. Smaller values cost only speed, so the
/// simulator chooses them at random to get many steps from few keys.
///
/// @param defragmentKeys copied in one step of a defragmentation
/// @param indexLeaves of the key index, compacted between two turns of the apply loop
/// @param historyRevisions read at once for unsynced watchers; etcd puts at most as many into a response
/// @param prunedEntries applied between two prunings of the Raft log in memory, if they are small
/// @param watchResponses in a stream's outbox, above which its watchers become unsynced
/// @param changesHeld a request with more changes keeps no events in memory, and watchers read them from history
/// @param inlineKeys a read of more keys runs on a worker
/// @param windowCost the smallest window for a member's proposals in Raft; an entry costs its bytes and 1,024
/// @param waitingRequests in the queue for the workers
public record BatchSizes(
    int defragmentKeys,
    int indexLeaves,
    int historyRevisions,
    int prunedEntries,
    int watchResponses,
    int changesHeld,
    int inlineKeys,
    int windowCost,
    int waitingRequests) {
  public static final BatchSizes DEFAULT =
      new BatchSizes(2_000, 16, 1_000, 100, 128, StateOptions.CHANGES_HELD_MAX, 2_000, 128 * 1024, 32_768);

  /// With the default limits of fair admission.
  public static BatchSizes of(
      int defragmentKeys, int indexLeaves, int historyRevisions, int prunedEntries, int watchResponses,
      int changesHeld) {
    return new BatchSizes(
        defragmentKeys, indexLeaves, historyRevisions, prunedEntries, watchResponses, changesHeld, DEFAULT.inlineKeys,
        DEFAULT.windowCost, DEFAULT.waitingRequests);
  }

  public BatchSizes withAdmission(int inlineKeys, int windowCost, int waitingRequests) {
    return new BatchSizes(
        defragmentKeys, indexLeaves, historyRevisions, prunedEntries, watchResponses, changesHeld, inlineKeys,
        windowCost, waitingRequests);
  }
}
