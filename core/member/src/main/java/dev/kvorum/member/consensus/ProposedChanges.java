package dev.kvorum.member.consensus;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.apply.Waiters;
import dev.kvorum.raft.ConfChange;
import dev.kvorum.raft.RawNode;
import dev.kvorum.raft.StepResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/// This member's changes of the configuration on their way into Raft. Owned by the raft loop.
final class ProposedChanges {
  private final RawNode node;
  private final Waiters waiters;
  private final Queue<Change> waiting = new ArrayDeque<>();
  private final List<Long> sentIds = new ArrayList<>();

  private record Change(ConfChange change, long id) {}

  ProposedChanges(RawNode node, Waiters waiters) {
    this.node = node;
    this.waiters = waiters;
  }

  /// @param id what its waiter is parked under
  void add(ConfChange change, long id) {
    waiting.add(new Change(change, id));
  }

  /// Without a leader that takes them they wait, until their time is up.
  void propose() {
    while (!waiting.isEmpty() && node.takesProposals()) {
      Change next = waiting.remove();
      StepResult result = node.proposeConfChange(next.change());
      if (result.isOk()) {
        sentIds.add(next.id());
      } else {
        waiters.refuse(next.id(), EtcdException.of(GrpcCode.UNKNOWN, result.text()));
      }
    }
  }

  /// @return the IDs of the changes that the last leader has got
  List<Long> leaderChanged() {
    List<Long> ids = List.copyOf(sentIds);
    sentIds.clear();
    return ids;
  }

  void tick() {
    waiting.removeIf(change -> !waiters.isParked(change.id()));
    sentIds.removeIf(id -> !waiters.isParked(id));
  }
}
