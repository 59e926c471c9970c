package dev.kvorum.sim.client;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.Member;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.rpc.DamageGuard;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.world.Promise;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.sim.world.SimHost;
import java.util.SplittableRandom;

/// One client's way to the members. Questions and answers take time and may be lost. A call that times out is
/// cancelled. Each call is charged to the member's memory budget and to its client's share, as a transport does it.
final class Caller {
  private static final long CALL_BYTES = 4_096;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final String remote;
  private int weight = 1;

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

  /// Multiplies what calls and responses are charged, so that a few small ones fill the memory budget.
  void weigh(int factor) {
    weight = factor;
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
    Call call = new Call(node);
    if (!isLost()) {
      scheduler.after(delay(), () -> call.arrive(question));
    }
    Heard came = call.heard.await(timeoutNanos);
    if (came == null) {
      scheduler.after(delay(), call::close);
      return Heard.NOTHING;
    }
    return came;
  }

  /// What the front's threads are in a real member.
  static void front(SimHost host, Runnable task) {
    if (host.isAlive()) {
      host.scheduler().spawn(host, host.name() + "/front", task);
    }
  }

  private final class Call implements Reply<Encoded> {
    private final Node node;
    private final Promise<Heard> heard = new Promise<>(scheduler);
    private Runnable endLifetime = () -> {};
    private boolean isClosed;

    Call(Node node) {
      this.node = node;
    }

    void arrive(Question question) {
      Member member = node.member();
      SimHost host = node.host();
      if (member == null || host == null) {
        scheduler.after(delay(), () -> heard.keep(Heard.NOT_ASKED));
      } else {
        front(host, () -> begin(member, host, question));
      }
    }

    private void begin(Member member, SimHost host, Question question) {
      if (isClosed) {
        return;
      }
      // A response is far smaller than the fixed charge of a call, so it needs a larger factor.
      Lifetime lifetime = new Lifetime(member.memory(), weight == 1 ? 1 : weight * 16);
      endLifetime = () -> cluster.admissionJudge().end(node, member, host, lifetime);
      lifetime.countFor(member.fairness().memory().open(client()));
      if (lifetime.tryCharge(CALL_BYTES * weight, false)) {
        var from = new dev.kvorum.member.request.Caller(null, null, remote, task -> front(host, task));
        question.ask(member, from.with(lifetime).as(cluster.login()), this);
      } else {
        refuse(MemoryBudget.refusal());
      }
    }

    void close() {
      if (!isClosed) {
        isClosed = true;
        endLifetime.run();
      }
    }

    @Override
    public void complete(Encoded answer) {
      back(new Heard.Answered(answer.toByteArray()));
    }

    @Override
    public void refuse(EtcdException why) {
      if (why.code() == GrpcCode.DATA_LOSS && !node.isDiskSpoilt() && !cluster.ledger().isDamaged(node.id())) {
        cluster.found("runs", node.name() + " takes for damaged what nothing was done to: " + why.getMessage());
      }
      back(new Heard.Refused(why));
    }

    private void back(Heard what) {
      boolean isLost = isLost();
      scheduler.after(
          delay(),
          () -> {
            close();
            if (!isLost) {
              heard.keep(what);
            }
          });
    }
  }
}
