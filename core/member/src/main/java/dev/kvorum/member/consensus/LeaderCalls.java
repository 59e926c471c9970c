package dev.kvorum.member.consensus;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Asks whoever leads, this member or another, for what only a leader knows or may do: again and again, until it answers
/// or time is up. Any thread.
public final class LeaderCalls {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final World world;
  private final MemberConfig config;
  private final RaftLoop raftLoop;
  private final ApplyLoop applyLoop;
  private final PeerLinks links;
  private volatile boolean removed;

  public LeaderCalls(World world, MemberConfig config, RaftLoop raftLoop, ApplyLoop applyLoop, PeerLinks links) {
    this.world = world;
    this.config = config;
    this.raftLoop = raftLoop;
    this.applyLoop = applyLoop;
    this.links = links;
  }

  /// @param here asks this member, if it leads
  /// @param there asks another
  /// @param isAnswer whether a refusal is the leader's answer, and no reason to ask again
  public <A> void ask(
      Caller caller, Consumer<Reply<A>> here, PeerQuestion<A> there, Predicate<EtcdException> isAnswer,
      Reply<A> reply) {
    ask(caller, here, there, isAnswer, reply, world.clock().nanos() + config.requestTimeoutNanos());
  }

  /// This member is removed: those whom it asks would hear it no more, and it is about to stop.
  public void end() {
    removed = true;
  }

  private <A> void ask(
      Caller caller, Consumer<Reply<A>> here, PeerQuestion<A> there, Predicate<EtcdException> isAnswer, Reply<A> reply,
      long deadlineNanos) {
    if (removed || caller.hasEnded()) {
      reply.refuse(EtcdException.of(removed ? EtcdError.STOPPED : EtcdError.CONTEXT_CANCELED));
      return;
    }
    long left = deadlineNanos - world.clock().nanos();
    RaftStatus raft = raftLoop.status();
    if (left <= 0) {
      reply.refuse(EtcdException.of(raft.lead() == 0 ? EtcdError.NO_LEADER : EtcdError.TIMEOUT));
      return;
    }
    Runnable askAgain = () -> ask(caller, here, there, isAnswer, reply, deadlineNanos);
    AtomicBoolean isOpen = new AtomicBoolean(true);
    Reply<A> retrying =
        new Reply<>() {
          @Override
          public void complete(A answer) {
            if (isOpen.getAndSet(false)) {
              reply.complete(answer);
            }
          }

          @Override
          public void refuse(EtcdException why) {
            if (!isOpen.getAndSet(false)) {
              return;
            }
            boolean stopped = why.error() == EtcdError.STOPPED;
            if (stopped ? raft.leader() : isAnswer.test(why)) { // after another that stops somebody else leads
              reply.refuse(why);
            } else {
              applyLoop.loop().schedule(RETRY_NANOS, askAgain);
            }
          }
        };
    if (raft.leader()) {
      here.accept(retrying);
    } else if (raft.lead() != 0) {
      links.ask(raft.lead(), there, left, retrying);
      watchLeader(caller, raft.lead(), isOpen, askAgain);
    } else {
      retrying.refuse(EtcdException.of(EtcdError.NO_LEADER));
    }
  }

  /// A leader that has lost its power never answers, so the call is given up when another member leads.
  private void watchLeader(Caller caller, long asked, AtomicBoolean isOpen, Runnable askAgain) {
    applyLoop.loop().schedule(
        RETRY_NANOS,
        () -> {
          long lead = raftLoop.status().lead();
          if ((lead != 0 && lead != asked || caller.hasEnded()) && isOpen.getAndSet(false)) {
            askAgain.run();
          } else if (isOpen.get()) {
            watchLeader(caller, asked, isOpen, askAgain);
          }
        });
  }
}
