package dev.kvorum.sim.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.sim.model.Operation;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.state.request.Request;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A client that reads and writes keys, one request after another, of any member, and remembers every answer.
public final class KvClient {
  /// The longest pause between two requests in act two.
  private static final long HURRIED_NANOS = 500_000_000;
  /// The most requests there.
  private static final int HURRIED_REQUESTS_MAX = 60;

  /// The clients share this many addresses.
  private static final int HOSTS = 3;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final Memory memory;
  private final Requests requests;
  private final Caller caller;
  private final int number;
  private final String name;
  private @Nullable Node favourite;
  private boolean done;

  public KvClient(Cluster cluster, SplittableRandom random, Memory memory, Requests requests, int number) {
    this(cluster, random, memory, requests, number, "host" + number % HOSTS);
  }

  /// @param address of its machine; `number` is the port
  KvClient(Cluster cluster, SplittableRandom random, Memory memory, Requests requests, int number, String address) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    this.memory = memory;
    this.requests = requests;
    this.number = number;
    this.name = "client" + number;
    this.caller = new Caller(cluster, random.split(), address + ":" + number);
  }

  Caller caller() {
    return caller;
  }

  public boolean isDone() {
    return done;
  }

  /// Makes `count` requests, with pauses that fill about `withinNanos`.
  public void begin(int count, long withinNanos) {
    scheduler.spawn(
        null,
        name,
        () -> {
          long pause = withinNanos / count;
          int hurried = 0;
          for (int i = 0; i < count && hurried < HURRIED_REQUESTS_MAX; i++) {
            hurried += cluster.isHealing() ? 1 : 0;
            long wait = random.nextInt(4) == 0 ? random.nextLong(4 * pause + 1) : random.nextLong(pause + 1);
            scheduler.sleep(cluster.isHealing() ? Math.min(wait, HURRIED_NANOS) : wait);
            askSomebody(requests.next(random, number, memory.newestRevision()), 500_000_000L << random.nextInt(5));
          }
          done = true;
        });
  }

  /// Asks whomever `whom` names, and now and then somebody else, until act one is over; rests while that is nobody.
  ///
  /// @param onlyReads who writes where answers are late leaves much that may have happened or not, which takes the search
  ///     for an order of everything too long
  public void follow(Supplier<@Nullable Node> whom, boolean onlyReads, long pauseNanos) {
    scheduler.spawn(
        null,
        name,
        () -> {
          while (!cluster.isHealing()) {
            scheduler.sleep(random.nextLong(2 * pauseNanos));
            favourite = whom.get();
            if (favourite != null) {
              long newest = memory.newestRevision();
              askSomebody(onlyReads ? requests.read(random) : requests.next(random, number, newest), 5_000_000_000L);
            }
          }
        });
  }

  /// Asks `node`, and nobody else, until it answers. @return null when it did not in time
  public @Nullable Answer insist(Request request, Node node, long withinNanos) {
    long deadline = scheduler.now() + withinNanos;
    while (scheduler.now() < deadline) {
      Operation operation = ask(node, request, 5_000_000_000L, RequestTrace.NONE).operation();
      if (operation != null && operation.answer() != null) {
        return operation.answer();
      }
      scheduler.sleep(200_000_000);
    }
    return null;
  }

  private void askSomebody(Request request, long timeoutNanos) {
    Node node = node();
    if (node != null && askOnce(node, request, timeoutNanos).operation() == null) {
      favourite = null;
    }
  }

  /// Sends a request whose values no other request has. Several strands may do that at the same time.
  Result askOnce(Node node, Request request, long timeoutNanos) {
    RequestTrace trace = new RequestTrace();
    trace.start(node.clock());
    Result result = ask(node, request, timeoutNanos, trace);
    if (result.heard().isTooManyRequests() || result.heard().isOverPrefixQuota()) {
      cluster.admissionJudge().refused(request);
    } else if (result.heard() instanceof Heard.Nothing) {
      cluster.admissionJudge().cancelled(request, timeoutNanos, trace);
    }
    return result;
  }

  /// @param operation null if the outcome says nothing about the state
  record Result(Heard heard, @Nullable Operation operation) {}

  private @Nullable Node node() {
    Node known = favourite;
    if (known == null || known.member() == null || random.nextInt(8) == 0) {
      known = cluster.anyUp(random);
      favourite = known;
    }
    return known;
  }

  private Result ask(Node node, Request request, long timeoutNanos, RequestTrace trace) {
    long asked = scheduler.now();
    long newest = cluster.logs().newestRevision();
    long ticket = memory.ask(number, request, asked);
    Heard heard = caller.ask(node, timeoutNanos, (member, untraced, reply) -> {
      dev.kvorum.member.request.Caller from = untraced.with(trace);
      switch (request) {
        case Request.Put put -> member.kv().put(put, from, reply);
        case Request.Range range -> member.kv().range(range, from, reply);
        case Request.DeleteRange delete -> member.kv().deleteRange(delete, from, reply);
        case Request.Txn txn -> member.kv().txn(txn, from, reply);
        case Request.Compact compact ->
            member.kv().compact(
                CompactionRequest.newBuilder().setRevision(compact.revision()).setPhysical(compact.physical()).build(),
                from,
                reply);
        case Request.LeaseGrant grant ->
            member.leases().grant(LeaseGrantRequest.newBuilder().setID(grant.id()).setTTL(grant.ttl()).build(), from, reply);
        case Request.LeaseRevoke revoke ->
            member.leases().revoke(LeaseRevokeRequest.newBuilder().setID(revoke.id()).build(), from, reply);
        default -> throw new IllegalArgumentException("no client asks " + request);
      }
    });
    memory.settle(ticket);
    Operation operation = remember(request, asked, heard);
    if (operation != null) {
      judgeCurrent(operation, newest);
      scheduler.trace().event(scheduler.now(), name, node.name() + " " + operation);
    } else {
      scheduler.trace().event(scheduler.now(), name, node.name() + " nothing of " + request.getClass().getSimpleName());
    }
    return new Result(heard, operation);
  }

  /// Linearizability asks for less, namely for what somebody was told; but this shows sooner that an answer is stale.
  private void judgeCurrent(Operation operation, long newest) {
    Answer answer = operation.answer();
    boolean stale = answer != null && !(answer instanceof Answer.Refused) && answer.revision() < newest;
    if (stale && !Requests.isSerializable(operation.request())) {
      cluster.found("answers are current", operation + "\n    but revision " + newest + " was there when it was asked");
    }
  }

  private @Nullable Operation remember(Request request, long asked, Heard heard) {
    Answer answer;
    switch (heard) {
      case Heard.Answered answered -> answer = Answer.decode(request, answered.bytes());
      case Heard.Refused refused -> {
        EtcdError error = refused.why().error();
        if (error == EtcdError.NO_SPACE && !(cluster.scenario().extras().hasQuota() && takesSpace(request))) {
          cluster.found("quota", request + " is refused for space, of which there is enough");
        }
        if (error == null || !saysSomething(error)) {
          // that there is no space does not say either: what goes past the quota is carried out and refused all the same
          if (heard.isTooManyRequests()
              || heard.isOverPrefixQuota()
              || error == EtcdError.DUPLICATE_KEY
              || error == EtcdError.AUTH_OLD_REVISION) {
            return null;
          }
          answer = null;
        } else {
          answer = new Answer.Refused(error);
        }
      }
      case Heard.NotAsked _ -> {
        return null;
      }
      case Heard.Nothing _ -> answer = null;
    }
    if (answer == null && Memory.isRead(request)) {
      return null;
    }
    Operation operation =
        answer == null
            ? Operation.unknown(number, request, asked)
            : new Operation(number, request, asked, scheduler.now(), answer);
    memory.remember(operation, Requests.isSerializable(request));
    return operation;
  }

  private static boolean takesSpace(Request request) {
    return switch (request) {
      case Request.Put _, Request.LeaseGrant _ -> true;
      case Request.Txn txn -> !txn.readOnly();
      default -> false;
    };
  }

  /// Refusals that say something of the state.
  private static boolean saysSomething(EtcdError error) {
    return switch (error) {
      case LEASE_NOT_FOUND, LEASE_EXIST, KEY_NOT_FOUND, COMPACTED, FUTURE_REV -> true;
      default -> false;
    };
  }

  /// Every key there is, linearizably: what act two ends with.
  public static Request everything() {
    return Request.Range.of(Bytes.wrap(new byte[] {0}), Bytes.wrap(new byte[] {0}));
  }
}
