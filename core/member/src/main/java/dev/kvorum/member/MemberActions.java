package dev.kvorum.member;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.host.Damage;
import dev.kvorum.member.host.Lifecycle;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.raft.Message;
import dev.kvorum.state.membership.MembershipChange;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// All that an [Extension] can do to its member and to the cluster. Methods are called on the apply loop, unless they
/// say otherwise. Their callbacks run on any thread.
public final class MemberActions {
  private final Replica replica;
  private final Lifecycle lifecycle;

  MemberActions(Replica replica, Lifecycle lifecycle) {
    this.replica = replica;
    this.lifecycle = lifecycle;
  }

  /// Quarantines this member, and tells when that has happened. Any thread.
  public Damage damage() {
    return replica.damage;
  }

  /// Has this member stopped and started again.
  public void restart() {
    lifecycle.restartRequired();
  }

  /// Like [#restart], but refuses all new and waiting requests at once. Any thread.
  public void abandon() {
    replica.refuseRequests();
    lifecycle.restartRequired();
  }

  /// Transfers this leader's leadership, as `etcdctl move-leader` does.
  public void moveLeader(long target, Runnable done, Consumer<EtcdException> refused) {
    replica.placement.moveForOperator(target, done, refused);
  }

  /// Stops this member, because the cluster has removed it.
  public void retire() {
    replica.removedByOthers();
  }

  /// The request enters the log only if this member leads, and in the present term.
  ///
  /// @param applied runs on the apply loop
  public void propose(Request request, Runnable applied, Consumer<EtcdException> refused) {
    long term = replica.raftLoop.status().term();
    replica.proposals.proposeIn(term, Lifetime.ENDLESS, request, outcome -> applied.run(), refused);
  }

  /// Writes to the log a transaction whose put never runs. Alarms and limits refuse it like any other put.
  ///
  /// @param done gets null, or the refusal
  public void checkWrite(Consumer<@Nullable EtcdException> done) {
    Bytes key = Bytes.utf8("kvorum-write-check");
    Request never =
        new Request.Txn(
            List.of(Compare.version(key, Compare.Result.LESS, 0)), List.of(Request.Put.of(key, key)), List.of());
    replica.proposals.propose(Login.MEMBER, never, outcome -> done.accept(outcome.refusal()), done::accept);
  }

  public void changeMembers(MembershipChange change, Runnable applied, Consumer<EtcdException> refused) {
    replica.proposals.reconfigure(
        Caller.LOCAL, change,
        outcome -> {
          if (outcome.refusal() == null) {
            applied.run();
          } else {
            refused.accept(outcome.refusal());
          }
        },
        refused);
  }

  /// Gives Raft a message that [Extension#admits] has held back. Any thread.
  public void deliver(Message message) {
    replica.raftLoop.receive(message);
  }

  /// Both callbacks run on the apply loop.
  public void defragment(Runnable done, Consumer<EtcdException> refused) {
    replica.jobs.defragmentation().run(new WaitingTask(Caller.LOCAL, done, refused));
  }
}
