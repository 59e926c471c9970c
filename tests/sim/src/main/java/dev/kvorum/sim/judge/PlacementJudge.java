package dev.kvorum.sim.judge;

import dev.kvorum.member.Member;
import dev.kvorum.member.placement.Reason;
import dev.kvorum.member.request.Reply;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.net.SimNetwork;
import dev.kvorum.sim.world.SimHost;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Judges the leader transfers that members begin by themselves: each has a cause, and the pauses between them grow.
/// It looks at the members and the faults four times a second, because a cause must last for seconds.
public final class PlacementJudge {
  private static final long SECOND = 1_000_000_000L;
  private static final long PERIOD_NANOS = SECOND / 4;

  /// A link fault can cause a transfer for so long after its end.
  private static final long AFTERMATH_NANOS = 4 * SECOND;

  /// The first pause between two transfers, as the manual gives it.
  private static final Map<Reason, Long> PAUSE_NANOS =
      Map.of(Reason.CUT_LINK, 4 * SECOND, Reason.PRIORITY, 20 * SECOND, Reason.SLOW_DISK, 600 * SECOND);

  private static final int DOUBLINGS_MAX = 4;

  /// After so long without a transfer, the pause may be the first one again.
  private static final long RESET_NANOS = 1_700 * SECOND;

  private final Cluster cluster;
  private final Map<Node, Life> lives = new HashMap<>();
  private final Map<Reason, Integer> totals = new EnumMap<>(Reason.class);

  /// The transfers since the last fault that can keep news from a member.
  private final Map<Reason, Series> knownToAll = new EnumMap<>(Reason.class);

  private final Set<Leadership> requested = new HashSet<>();

  /// The operator's last successful move, until such a fault.
  private @Nullable Leadership chosen;

  private long disturbedNanos;

  private record Leadership(Node node, long term) {}

  private record Series(int count, long lastNanos) {}

  /// What is known of one process.
  private static final class Life {
    final Member member;
    final Map<Reason, Series> series = new EnumMap<>(Reason.class);
    Map<Reason, Long> transfers = Collections.emptyMap();
    long linkFaultNanos = -AFTERMATH_NANOS;
    long ledTerm;

    Life(Member member) {
      this.member = member;
    }
  }

  public PlacementJudge(Cluster cluster) {
    this.cluster = cluster;
  }

  public void begin() {
    cluster.scheduler().after(PERIOD_NANOS, this::begin);
    if (isDisturbed()) {
      disturbedNanos = now();
      knownToAll.clear();
      chosen = null;
    }
    lives.entrySet().removeIf(life -> life.getKey().member() != life.getValue().member);
    for (Node node : cluster.nodes()) {
      Member member = node.member();
      if (member != null) {
        observe(node, lives.computeIfAbsent(node, none -> new Life(member)));
      }
    }
  }

  /// The number of transfers that members have begun. It can lack the last one of a process that has ended.
  public int transfers(Reason reason) {
    return totals.getOrDefault(reason, 0);
  }

  /// An operator's `move-leader` arrives at `asked`.
  ///
  /// @return the reply to use instead
  public <A> Reply<A> moving(Member asked, Node target, Reply<A> reply) {
    boolean stays = asked.memberId() == target.id();
    Leadership wanted = new Leadership(target, asked.raftTerm() + (stays ? 0 : 1));
    long askedNanos = now();
    requested.add(wanted);
    chosen = null;
    return Reply.of(
        answer -> {
          chosen = disturbedNanos < askedNanos ? wanted : null;
          reply.complete(answer);
        },
        reply::refuse);
  }

  /// Whether an operator has asked that `leader` leads in its present term.
  public boolean isRequested(Node leader) {
    Member member = leader.member();
    return member != null && requested.contains(new Leadership(leader, member.raftTerm()));
  }

  private long now() {
    return cluster.scheduler().now();
  }

  /// One cut link is no such fault, because the other members pass the news on.
  private boolean isDisturbed() {
    return !cluster.network().isReliable()
        || cluster.members().stream().mapToLong(this::cutLinksOf).sum() > 2
        || cluster.nodes().stream().anyMatch(node -> isHeld(node) || hasStartedOrEnded(node));
  }

  private boolean hasStartedOrEnded(Node node) {
    Life life = lives.get(node);
    return node.member() != (life == null ? null : life.member);
  }

  private static boolean isHeld(Node node) {
    SimHost host = node.host();
    return host != null && host.isHeld();
  }

  private long cutLinksOf(Node node) {
    SimNetwork network = cluster.network();
    return cluster.nodes().stream()
        .map(Node::address)
        .filter(other -> network.isCut(node.address(), other) || network.isCut(other, node.address()))
        .count();
  }

  private void observe(Node node, Life life) {
    if (cutLinksOf(node) > 0 || cluster.network().hasSlowLinks() || isHeld(node)) {
      life.linkFaultNanos = now();
    }
    Map<Reason, Long> transfers = life.member.placement().transfers();
    for (Map.Entry<Reason, Long> begun : transfers.entrySet()) {
      for (long i = life.transfers.getOrDefault(begun.getKey(), 0L); i < begun.getValue(); i++) {
        judge(node, life, begun.getKey());
      }
    }
    life.transfers = transfers;
    if (life.member.isLeader()) {
      life.ledTerm = life.member.raftTerm();
    }
  }

  private void judge(Node node, Life life, Reason reason) {
    totals.merge(reason, 1, Integer::sum);
    cluster.count("transfer: " + reason.label());
    if (!hasCause(node, life, reason)) {
      cluster.found("transfers have a cause", node.name() + " hands over for " + reason.label());
    }
    Long pauseNanos = PAUSE_NANOS.get(reason);
    if (pauseNanos != null) {
      life.series.put(reason, extend(life.series.get(reason), pauseNanos, node, reason));
      knownToAll.put(reason, extend(knownToAll.get(reason), pauseNanos, node, reason));
    }
  }

  private boolean hasCause(Node node, Life life, Reason reason) {
    return switch (reason) {
      case CUT_LINK -> now() - life.linkFaultNanos < AFTERMATH_NANOS;
      case PRIORITY ->
          !new Leadership(node, life.ledTerm).equals(chosen)
              && cluster.nodes().stream().anyMatch(other -> cluster.priorityOf(other) > cluster.priorityOf(node));
      case DAMAGE -> !cluster.ledger().isIntact(node.id());
      case SLOW_DISK -> cluster.ledger().wasSlowed(node.id());
      case OPERATOR, STOP, HUNG_DISK -> true;
    };
  }

  private Series extend(@Nullable Series series, long firstPauseNanos, Node node, Reason reason) {
    if (series == null || now() - series.lastNanos() >= RESET_NANOS) {
      return new Series(1, now());
    }
    long pauseNanos = firstPauseNanos << Math.min(series.count() - 1, DOUBLINGS_MAX);
    long waitedNanos = now() - series.lastNanos();
    if ((waitedNanos + PERIOD_NANOS) * (1 + cluster.scenario().drift()) < pauseNanos) {
      cluster.found(
          "transfers are rare",
          "%s hands over for %s %d ms after transfer number %d for that reason"
              .formatted(node.name(), reason.label(), waitedNanos / 1_000_000, series.count()));
    }
    return new Series(series.count() + 1, now());
  }
}
