package dev.kvorum.member.consensus;

import dev.kvorum.raft.ConfChange;
import dev.kvorum.raft.ConfChangeCodec;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.raft.RawNode;
import java.util.List;

/// Keeps one of two voters from committing its own removal. As a leader, it hands over to the other voter instead.
///
/// A removed leader stops. If the other voter had not heard of the commit by then, it would wait for the removed
/// member's vote forever. With three or more voters, the others are a quorum without that vote. Owned by the raft loop.
final class OwnRemoval {
  private static final long NONE = Long.MAX_VALUE;

  private final RawNode node;

  /// Of the last entry in the log that removes this member.
  private long index = NONE;

  OwnRemoval(RawNode node) {
    this.node = node;
  }

  /// Call it before the entries can be acknowledged.
  void logged(List<Entry> entries) {
    if (!entries.isEmpty() && entries.getFirst().index() <= index) {
      index = NONE; // overwritten
    }
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.type() == EntryType.CONF_CHANGE && isOwnRemoval(entry)) {
        index = entry.index();
      }
    }
    limitCommit();
  }

  private boolean isOwnRemoval(Entry entry) {
    try {
      ConfChange.V1 change = ConfChangeCodec.decodeV1(entry.data());
      return change.type() == ConfChange.Type.REMOVE_NODE && change.nodeId() == node.id();
    } catch (IllegalArgumentException malformed) {
      return false; // reported if it is ever applied
    }
  }

  /// Call it after a change of the configuration, too.
  void limitCommit() {
    node.limitCommit(otherVoter() == 0 ? NONE : index - 1);
  }

  /// Call it before each Ready. Raft gives a transfer up after an election timeout, and it is then begun again.
  void handOver() {
    long other = otherVoter();
    if (other != 0 && node.isLeader() && !node.isTransferringLeadership()) {
      node.transferLeader(other);
    }
  }

  /// The voter that must commit the removal, or 0.
  private long otherVoter() {
    if (index == NONE || index <= node.committed()) {
      return 0;
    }
    List<Long> voters = node.confState().voters();
    int own = voters.indexOf(node.id());
    return voters.size() == 2 && own >= 0 ? voters.get(1 - own) : 0;
  }
}
