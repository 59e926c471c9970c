package dev.kvorum.member.consensus;

import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Loop;
import dev.kvorum.member.config.RaftOptions;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.RaftState;
import dev.kvorum.raft.RawNode;

/// What a follower does once its leader is gone.
///
/// By raft it would stand after one to two election timeouts, as the lot falls. Links know at once that a process has
/// ended, and a silence counts after one timeout. Then the followers forget their leader, which lets them grant each
/// other pre-votes, and stand one after another, in the order of their ids. Whoever is asked for his vote gives the
/// other time to win, and way if he stands as well: else both would split the votes, and all would wait for raft's own
/// timeout, which goes on beside this. Owned by the raft loop.
final class Vacancy {
  /// Between the turns of two followers: more than it takes to win, and than one notices later than the other.
  private static final int TURN_TICKS = 3;

  private final RawNode node;
  private final RaftOptions options;
  private final Loop loop;
  private final Standby standby;
  private Cancellable turn = () -> {};
  private boolean anotherStands;

  Vacancy(RawNode node, RaftOptions options, Loop loop, Standby standby) {
    this.node = node;
    this.options = options;
    this.loop = loop;
    this.standby = standby;
  }

  /// A silent leader is given up at the first tick at which raft's lot could have done so.
  void beforeTick() {
    if (node.silentTicks() + 1 == options.electionTicks() && isVoter()) {
      gone(node.lead());
    }
  }

  private boolean isVoter() {
    return node.confState().voters().contains(node.id());
  }

  /// `member` is not to be waited for. Without pre-votes nobody stands early: one that was mistaken would end a term.
  void gone(long member) {
    if (!options.preVote() || member == 0 || node.lead() != member || node.isLeader()) {
      return;
    }
    node.forgetLeader();
    if (isVoter()) {
      turn.cancel();
      anotherStands = false;
      long rank = standby.isActive() ? Long.MAX_VALUE : node.id(); // a member in standby campaigns last
      long before = node.confState().voters().stream().filter(id -> id < rank && id != member).count();
      long turnNanos = before * TURN_TICKS * options.tickNanos();
      // a moment in which the others, too, hear of it
      standIn(options.tickNanos() / 4 + turnNanos, options.electionNanos() / 2 + turnNanos, options.electionTicks());
    }
  }

  /// Somebody asks for this member's vote. With a shorter log than this one's he will not have it.
  void asked(Message.VoteRequest request) {
    if (request.lastIndex() >= node.lastIndex()) {
      anotherStands = true;
      if (request.from() < node.id()) {
        node.giveWay();
      }
    }
  }

  /// Some have yet to hear that the leader is gone, and do not answer: they are asked again each tick. Whoever stands
  /// for good waits for his votes.
  ///
  /// @param againNanos until the next look, should nobody lead by then
  private void standIn(long nanos, long againNanos, int triesLeft) {
    turn =
        loop.schedule(
            nanos,
            () -> {
              if (node.lead() != 0 || triesLeft == 0) {
                return;
              }
              if (!anotherStands && node.state() != RaftState.CANDIDATE) {
                node.campaign();
              }
              anotherStands = false;
              boolean rehearses = node.state() == RaftState.PRE_CANDIDATE;
              standIn(rehearses ? options.tickNanos() : againNanos, againNanos, triesLeft - 1);
            });
  }
}
