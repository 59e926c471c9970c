package dev.kvorum.sim.judge;

import static java.util.stream.Collectors.toSet;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.quota.QuotaStatus;
import dev.kvorum.member.request.Delays;
import dev.kvorum.member.request.FairGate;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.member.request.Resource;
import dev.kvorum.member.request.Wait;
import dev.kvorum.member.request.WaitQueue;
import dev.kvorum.sim.client.Noise;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.model.Operation;
import dev.kvorum.sim.world.SimHost;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks that fair admission proposes nothing that it must not, and gives back what requests have taken.
///
/// A write is recognized in the logs by its values, which must be unique.
public final class AdmissionJudge {
  /// The time that a cancellation takes to reach the member, and that a loop can be ahead of the scheduler's clock.
  private static final long CANCEL_NANOS = 5_000_000;

  private static final long POLL_NANOS = 100_000_000;
  private static final int POLLS_MAX = 200;

  private final Cluster cluster;
  private final List<Request> refused = new ArrayList<>();
  private final List<Cancelled> cancelled = new ArrayList<>();

  private record Cancelled(Request.Put put, long timeoutNanos, RequestTrace trace) {}

  public AdmissionJudge(Cluster cluster) {
    this.cluster = cluster;
  }

  /// The client has heard `too many requests`, or that the quota of a prefix is exceeded.
  public void refused(Request request) {
    refused.add(request);
  }

  /// The client has given up. Only a put is judged, because it waits nowhere but in front of Raft.
  public void cancelled(Request request, long timeoutNanos, RequestTrace trace) {
    if (request instanceof Request.Put put) {
      cancelled.add(new Cancelled(put, timeoutNanos, trace));
    }
  }

  /// Ends a call, at any time of a run. Each of its requests that still waits must be charged, and must have left its
  /// queue when the queue's owner has had a turn.
  public void end(Node node, Member member, SimHost host, Lifetime lifetime) {
    if (!host.isAlive()) {
      return;
    }
    lifetime.release();
    List<WaitQueue<?>> queues = new ArrayList<>(member.fairness().queues());
    queues.removeIf(queue -> queue.waiting().isEmpty() || waitsOf(queue, lifetime).isEmpty());
    if (!queues.isEmpty() && lifetime.chargedBytes() == 0 && !member.isStopping()) {
      cluster.found("what waits is charged", node.name() + " has a waiting request without a charge");
    }
    lifetime.end();
    for (WaitQueue<?> queue : queues) {
      cluster.countOnce("admission: request abandoned in a queue");
      List<Wait> abandoned = waitsOf(queue, lifetime);
      queue.owner().execute(
          () -> {
            if (abandoned.stream().anyMatch(queue.waiting()::contains)) {
              cluster.found("what waits is wanted", node.name() + " keeps a request whose client has gone");
            }
          });
    }
  }

  private static List<Wait> waitsOf(WaitQueue<?> queue, Lifetime lifetime) {
    return queue.waiting().stream().filter(wait -> wait.caller().lifetime() == lifetime).map(Wait.class::cast).toList();
  }

  /// At the end of a run.
  public void judgeLogs() {
    if (refused.isEmpty() && cancelled.isEmpty()) {
      return;
    }
    Set<Bytes> logged = cluster.logs().loggedRequests().flatMap(data -> values(decode(data))).collect(toSet());
    for (Request request : refused) {
      if (values(request).anyMatch(logged::contains)) {
        cluster.found("refused writes are not proposed", Operation.shown(request) + " is in a log");
      }
    }
    for (Cancelled call : cancelled) {
      long cancelNanos = (long) ((call.timeoutNanos() + CANCEL_NANOS) * (1 + cluster.scenario().drift()));
      if (call.trace().delayNanos() > cancelNanos) {
        cluster.countOnce("admission: write cancelled in the queue");
        if (logged.contains(call.put().value())) {
          cluster.found(
              "cancelled writes are not proposed",
              "%s is in a log, after a wait of %d ns; its client gave up after %d ns"
                  .formatted(Operation.shown(call.put()), call.trace().delayNanos(), call.timeoutNanos()));
        }
      }
    }
  }

  private static Request decode(Bytes data) {
    try {
      return RequestCodec.decode(data.array()).request();
    } catch (WireFormatException e) {
      throw new IllegalStateException("a member has logged a malformed request", e);
    }
  }

  private static Stream<Bytes> values(Object request) {
    return switch (request) {
      case Request.Put put when !put.value().isEmpty() -> Stream.of(put.value());
      case Request.Txn txn ->
          Stream.concat(txn.success().stream(), txn.failure().stream()).flatMap(AdmissionJudge::values);
      default -> Stream.empty();
    };
  }

  /// Waits on the running strand for a moment in which the member holds nothing for any request, and for one in which
  /// its quota counts the keys that it has.
  public void awaitIdle(Node node) {
    await(node, "nothing is leaked", AdmissionJudge::held);
    await(node, "quota", AdmissionJudge::miscounted);
  }

  /// @param violation null if there is none
  private void await(Node node, String judge, Function<Member, @Nullable String> violation) {
    for (int polls = 0; cluster.finding() == null; polls++) {
      Member member = node.member();
      String wrong = member == null ? null : violation.apply(member);
      if (wrong == null) {
        return;
      }
      if (polls == POLLS_MAX) {
        cluster.found(judge, node.name() + " " + wrong);
      }
      cluster.scheduler().sleep(POLL_NANOS);
    }
  }

  private static @Nullable String miscounted(Member member) {
    for (QuotaStatus status : member.quotas().status()) {
      try (KvView view = member.view()) {
        long keys = view.count(Request.Range.of(Noise.FROM, Noise.END).keys(), 0);
        if (status.used().keys() != keys) {
          return "has " + keys + " keys under the prefix of " + status;
        }
      }
    }
    return null;
  }

  private static @Nullable String held(Member member) {
    List<FairGate.Load> loads = member.fairness().loads();
    boolean isIdle =
        loads.stream().allMatch(load -> load.entered() == 0 && load.inReserve() == 0 && load.waiting() == 0)
            && Stream.of(Resource.values()).allMatch(of -> member.fairness().delays().totals(of).waiting() == 0)
            && member.memory().usedBytes() == 0;
    return isIdle ? null : "still holds " + member.memory().usedBytes() + " bytes, and " + loads;
  }

  /// Counts for the summary what fair admission has done in this run.
  public void sample(Node node) {
    Member member = node.member();
    if (member == null) {
      return;
    }
    for (Resource resource : Resource.values()) {
      Delays.Totals totals = member.fairness().delays().totals(resource);
      countIf(totals.delayed() > 0, "delay", resource);
      countIf(totals.refused() > 0, "refusal", resource);
      countIf(totals.dropped() > 0, "drop", resource);
    }
    if (member.quotas().status().stream().anyMatch(status -> status.refusals() > 0)) {
      cluster.countOnce("admission: refusal by the quota of a prefix");
    }
    for (FairGate.Load load : member.fairness().loads()) {
      if (load.inReserve() > 0) {
        cluster.countOnce("admission: reserve of " + (load.inReserve() < Node.costOf(0) ? "slots" : "the window"));
      }
      if (load.capacity() > member.config().batches().windowCost() && load.capacity() < Long.MAX_VALUE) {
        cluster.countOnce("admission: grown window");
      }
    }
  }

  private void countIf(boolean hasOccurred, String what, Resource resource) {
    if (hasOccurred) {
      cluster.countOnce("admission: " + what + " for " + resource);
    }
  }
}
