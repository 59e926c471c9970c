package dev.kvorum.member.lease;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Clock;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.consensus.RaftStatus;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerView;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// Takes the renewals of this member's clients to the leader, in batches. Owned by the apply loop.
///
/// A batch is closed before it is sent, so the confirmation that it waits for begins after each of its renewals has
/// arrived. A renewal that fails is sent again until the request timeout. When the leader changes, the batches in
/// flight are sent again at once: the old leader may never answer, and the whole stream waits behind them.
///
/// If this member leads and the confirmation is overdue, it may have lost its quorum. It then answers the renewals that
/// [LeaseKeeper#renewUnconfirmed] allows, because etcd's leader answers those, and clients count on that.
final class RenewalQueue {
  static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /// Bounds the renewals that stay in memory after their streams have closed.
  private static final int SENT_MAX = 2 * RenewalBatch.LEASES_MAX;

  /// How batches reach the leader.
  private enum Route {
    /// This member leads.
    LOCAL(RenewalBatch.LEASES_MAX, 256),
    /// Each batch in flight needs a connection.
    BATCHES(RenewalBatch.LEASES_MAX, 8),
    /// etcd's call, for a leader that has not announced [RenewalBatch].
    SINGLY(1, 512);

    final int leasesMax;
    final int batchesMax;

    Route(int leasesMax, int batchesMax) {
      this.leasesMax = leasesMax;
      this.batchesMax = batchesMax;
    }
  }

  private record Renewal(long id, Caller caller, Reply<Long> ttlSeconds, long deadlineNanos) {}

  private final Clock clock;
  private final long timeoutNanos;
  private final long overdueNanos;
  private final ApplyLoop applyLoop;
  private final RaftLoop raftLoop;
  private final PeerLinks links;
  private final Supplier<PeerView> peers;
  private final LeaseKeeper keeper;
  /// Ready to be sent, oldest first.
  private final ArrayDeque<Renewal> waiting = new ArrayDeque<>();
  /// To be sent again at the next tick.
  private final List<Renewal> failed = new ArrayList<>();
  private final Set<Batch> sent = new LinkedHashSet<>();
  private int sentRenewals;
  /// The leader that `sent` belongs to, or 0.
  private long leader;
  private long term;
  private Route route = Route.BATCHES;
  private boolean sendQueued;
  private boolean tickScheduled;

  RenewalQueue(
      Clock clock, MemberConfig config, ApplyLoop applyLoop, RaftLoop raftLoop, PeerLinks links,
      Supplier<PeerView> peers, LeaseKeeper keeper) {
    this.clock = clock;
    this.timeoutNanos = config.requestTimeoutNanos();
    this.overdueNanos = config.raft().electionNanos() / 4;
    this.applyLoop = applyLoop;
    this.raftLoop = raftLoop;
    this.links = links;
    this.peers = peers;
    this.keeper = keeper;
  }

  /// @param ttlSeconds takes 0 if the lease is gone
  void renew(long id, Caller caller, Reply<Long> ttlSeconds) {
    waiting.add(new Renewal(id, caller, ttlSeconds, clock.nanos() + timeoutNanos));
    if (sent.isEmpty()) {
      send();
    } else {
      sendSoon();
    }
  }

  /// Sends after the tasks that the loop has queued, so that the renewals among them share a batch.
  private void sendSoon() {
    if (!sendQueued && !waiting.isEmpty()) {
      sendQueued = true;
      applyLoop
          .loop()
          .execute(
              () -> {
                sendQueued = false;
                send();
              });
    }
  }

  private void send() {
    followLeader();
    while (keeper.isRetired() && !waiting.isEmpty()) {
      waiting.remove().ttlSeconds().refuse(EtcdException.of(EtcdError.STOPPED));
    }
    while (leader != 0 && !waiting.isEmpty() && sent.size() < route.batchesMax && sentRenewals < SENT_MAX) {
      Batch batch = new Batch();
      while (batch.ids.size() < route.leasesMax && !waiting.isEmpty()) {
        batch.add(waiting.remove());
      }
      sent.add(batch);
      sentRenewals += batch.ids.size();
      batch.send();
    }
    scheduleTick();
  }

  private void followLeader() {
    RaftStatus raft = raftLoop.status();
    if (raft.lead() != leader || raft.term() != term) {
      leader = raft.lead();
      term = raft.term();
      List.copyOf(sent).reversed().forEach(batch -> putFirst(batch.renewals));
      sent.clear();
      sentRenewals = 0;
    }
    if (raft.leader()) {
      route = Route.LOCAL;
    } else {
      route = peers.get().of(leader).serves(RenewalBatch.METHOD) ? Route.BATCHES : Route.SINGLY;
    }
  }

  private void putFirst(List<Renewal> renewals) {
    renewals.reversed().forEach(waiting::addFirst);
  }

  private void scheduleTick() {
    if (!tickScheduled && !(waiting.isEmpty() && failed.isEmpty() && sent.isEmpty())) {
      tickScheduled = true;
      applyLoop.loop().schedule(RETRY_NANOS, this::tick);
    }
  }

  private void tick() {
    tickScheduled = false;
    followLeader();
    putFirst(failed);
    failed.clear();
    long nowNanos = clock.nanos();
    if (route == Route.LOCAL && applyLoop.appliedIndex() >= raftLoop.status().committed()) { // no revocation waits
      for (Batch batch : List.copyOf(sent)) {
        if (nowNanos - batch.sentNanos >= overdueNanos || keeper.mayStepDownAt(batch.sentNanos)) {
          batch.endUnconfirmed();
        }
      }
    }
    List<Renewal> late = waiting.stream().filter(renewal -> nowNanos - renewal.deadlineNanos() >= 0).toList();
    waiting.removeIf(renewal -> nowNanos - renewal.deadlineNanos() >= 0 || renewal.caller().hasEnded());
    EtcdError why = leader == 0 ? EtcdError.NO_LEADER : EtcdError.TIMEOUT;
    late.forEach(renewal -> renewal.ttlSeconds().refuse(EtcdException.of(why)));
    send();
  }

  /// Renewals that go to the leader in one call.
  private final class Batch {
    private final List<Renewal> renewals = new ArrayList<>();
    private final List<Long> ids = new ArrayList<>();
    private final Route sentBy = route;
    private final long sentNanos = clock.nanos();

    void add(Renewal renewal) {
      renewals.add(renewal);
      ids.add(renewal.id());
    }

    void send() {
      long leftNanos = Math.max(RETRY_NANOS, renewals.getFirst().deadlineNanos() - sentNanos);
      switch (sentBy) {
        case LOCAL -> keeper.renew(ids, reply(ttls -> ttls));
        case BATCHES ->
            links.ask(
                leader, RenewalBatch.METHOD.question(RenewalBatch.encode(ids)), leftNanos, reply(RenewalBatch::decode));
        case SINGLY -> {
          long id = ids.getFirst();
          links.<Long>ask(leader, (peer, ttl) -> peer.renewLease(Caller.LOCAL, id, ttl), leftNanos, reply(List::of));
        }
      }
    }

    void endUnconfirmed() {
      List<Long> ttlSeconds = keeper.renewUnconfirmed(ids, sentNanos);
      if (ttlSeconds != null) {
        answered(ttlSeconds);
      }
    }

    private <A> Reply<A> reply(Function<A, List<Long>> ttlSeconds) {
      Executor home = keeper.homeFor(ids.size());
      Executor soonest =
          task -> {
            if (applyLoop.loop().isCurrent()) {
              task.run();
            } else {
              home.execute(task);
            }
          };
      return Reply.on(soonest, answer -> answered(ttlSeconds.apply(answer)), this::refused);
    }

    private void answered(List<Long> ttlSeconds) {
      if (!end()) {
        return;
      }
      if (ttlSeconds.size() != renewals.size()) {
        failed.addAll(renewals);
        return;
      }
      for (int i = 0; i < renewals.size(); i++) {
        Renewal renewal = renewals.get(i);
        if (ttlSeconds.get(i) == LeaseKeeper.EXPIRED) { // the leader works, so the timeout starts again
          failed.add(new Renewal(renewal.id(), renewal.caller(), renewal.ttlSeconds(), clock.nanos() + timeoutNanos));
        } else {
          renewal.ttlSeconds().validFrom(sentNanos);
          renewal.ttlSeconds().complete(ttlSeconds.get(i));
        }
      }
    }

    private void refused(EtcdException why) {
      if (why.error() == EtcdError.LEASE_NOT_FOUND && sentBy == Route.SINGLY) {
        answered(List.of(0L));
      } else if (end()) {
        retryOrRefuse(why);
      }
    }

    private void retryOrRefuse(EtcdException why) {
      if (why.error() == EtcdError.STOPPED && sentBy == Route.LOCAL) {
        renewals.forEach(renewal -> renewal.ttlSeconds().refuse(why));
      } else {
        failed.addAll(renewals);
      }
    }

    /// @return false if the batch was given up at a change of leader
    private boolean end() {
      if (!sent.remove(this)) {
        return false;
      }
      sentRenewals -= ids.size();
      sendSoon();
      return true;
    }
  }
}
