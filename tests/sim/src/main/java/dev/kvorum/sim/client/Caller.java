package dev.kvorum.sim.client;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.Member;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.rpc.DamageGuard;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.world.Promise;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.sim.world.SimHost;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/// One client's way to the members. Questions and answers take time and may be lost. A call that times out is
/// cancelled.
final class Caller {
  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final String remote;

  /// A question, put to a running member.
  interface Question {
    void ask(Member member, dev.kvorum.member.request.Caller caller, Reply<Encoded> reply);
  }

  /// @param remote the address and port of the connection. All callers without a port count as one client
  Caller(Cluster cluster, SplittableRandom random, String remote) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    this.remote = remote;
  }

  ClientId client() {
    return ClientId.of(cluster.login(), null, remote);
  }

  long delay() {
    return 20_000 + random.nextLong(400_000);
  }

  private boolean isLost() {
    return !cluster.isHealing() && random.nextInt(200) == 0;
  }

  /// Asks `node`, and waits on the running strand.
  Heard ask(Node node, long timeoutNanos, Question question) {
    return askUnguarded(
        node,
        timeoutNanos,
        (member, from, reply) -> new DamageGuard(member.damage()).unary(question::ask).call(member, from, reply));
  }

  /// For a question that goes through the member's `RpcTable`, which has its own [DamageGuard].
  Heard askUnguarded(Node node, long timeoutNanos, Question question) {
    Promise<Heard> heard = new Promise<>(scheduler);
    AtomicBoolean isCancelled = new AtomicBoolean();
    if (!isLost()) {
      scheduler.after(delay(), () -> arrive(node, question, heard, isCancelled));
    }
    Heard came = heard.await(timeoutNanos);
    if (came == null) {
      scheduler.after(delay(), () -> isCancelled.set(true));
      return Heard.NOTHING;
    }
    return came;
  }

  private void arrive(Node node, Question question, Promise<Heard> heard, AtomicBoolean isCancelled) {
    Member member = node.member();
    SimHost host = node.host();
    if (member == null || host == null) {
      scheduler.after(delay(), () -> heard.keep(Heard.NOT_ASKED));
      return;
    }
    front(
        host,
        () ->
            question.ask(
                member,
                new dev.kvorum.member.request.Caller(null, null, remote, task -> front(host, task)).as(cluster.login()),
                new Reply<>() {
                  @Override
                  public void complete(Encoded answer) {
                    back(new Heard.Answered(answer.toByteArray()), heard);
                  }

                  @Override
                  public boolean isCancelled() {
                    return isCancelled.get();
                  }

                  @Override
                  public void refuse(EtcdException why) {
                    if (why.code() == GrpcCode.DATA_LOSS && !node.isDiskSpoilt() && !cluster.ledger().isDamaged(node.id())) {
                      cluster.found("runs", node.name() + " takes for damaged what nothing was done to: " + why.getMessage());
                    }
                    back(new Heard.Refused(why), heard);
                  }
                }));
  }

  /// What the front's threads are in a real member.
  static void front(SimHost host, Runnable task) {
    if (host.isAlive()) {
      host.scheduler().spawn(host, host.name() + "/front", task);
    }
  }

  private void back(Heard what, Promise<Heard> heard) {
    if (!isLost()) {
      scheduler.after(delay(), () -> heard.keep(what));
    }
  }
}
