package dev.kvorum.member.lease;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.placementpb.TtlPage;
import dev.kvorum.api.placementpb.TtlQuery;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.LeaderTransfers;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.read.ReadIndex;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.WaitQueue;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.state.Effect;
import dev.kvorum.state.lease.LeaseClock;
import dev.kvorum.state.lease.LeaseExpiry;
import dev.kvorum.state.lease.Renewal;
import dev.kvorum.state.request.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The clock of the leases: what only the leader does, and nobody replicates. Owned by the apply loop.
///
/// Before it answers for a lease, or ends one, it makes sure that it still leads, by a round to the others that all who
/// wait share. Another may have been elected without its hearing of that: while it was paused, or cut off, which it
/// notices later than the others elect. It must not renew what the other will end, end what the other has renewed, nor
/// answer for leases it has never heard of. (etcd's makes sure only after its raft has not ticked for a while.) Expired
/// leases are revoked through the log, a bounded number at a time.
///
/// Behind a slow disk, a confirmation can take seconds. So a renewal is judged by the time of its arrival, and a scan
/// by the time at which it began.
///
/// The same round shows that renewals can be taken. It is therefore asked for at each scan while there are leases, and
/// [LeaseClock] leaves out the time in which none came back, or in which the log was stalled.
///
/// A new leader gives each lease its whole TTL. After a transfer, it then fetches the remaining TTLs if the leader
/// before it offers them ([TtlOffer], [TtlFetch]), and shortens the leases that it has not renewed.
public final class LeaseKeeper {
  /// In place of a TTL: the lease has run out, but is not revoked yet. The next leader could still give it new time, so
  /// the renewal must be tried again.
  static final long EXPIRED = -1;

  private static final Logger LOG = LoggerFactory.getLogger(LeaseKeeper.class);
  private static final int SHORT_TASK_LEASES_MAX = 16;

  /// For so many election timeouts, questions for a TTL wait for a predecessor that does not answer.
  private static final int FETCH_ELECTIONS = 2;

  private static final long SCAN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final World world;
  private final MemberConfig config;
  private final ApplyLoop applyLoop;
  private final Proposals proposals;
  private final RaftLoop raftLoop;
  private final ReadIndex readIndex;
  private final LeaderTransfers transfers;
  private final PeerLinks links;
  private final Meters meters;
  private final LeaseClock time;
  private final LeaseClients clients = new LeaseClients();
  private final TtlOffer offer;
  private @Nullable TtlFetch fetch;
  private LeaseExpiry expiry;
  /// The questions that came before this member could answer them.
  private final WaitQueue<WaitingTask> early;
  /// The term in which this member led last: the ends and the checkpoints that it decides on count in that alone.
  private long leadership;
  /// The expired leases whose revocations have no outcome yet.
  private final Map<Long, Lifetime> revoking = new TreeMap<>();
  /// No other member was elected before this time, at which the last successful confirmation began.
  private @Nullable Long confirmedNanos;
  private boolean retired;

  public LeaseKeeper(
      World world,
      MemberConfig config,
      ApplyLoop applyLoop,
      Proposals proposals,
      RaftLoop raftLoop,
      ReadIndex readIndex,
      Fairness fairness,
      PeerLinks links,
      Meters meters,
      LeaseExpiry expiry) {
    this.world = world;
    this.config = config;
    this.applyLoop = applyLoop;
    this.proposals = proposals;
    this.raftLoop = raftLoop;
    this.readIndex = readIndex;
    this.transfers = raftLoop.transfers();
    this.links = links;
    this.early = new WaitQueue<>(fairness, applyLoop.loop());
    this.offer = new TtlOffer(applyLoop, transfers, config.requestTimeoutNanos());
    this.meters = meters;
    this.time = new LeaseClock(2 * SCAN_NANOS + config.raft().electionNanos()); // who takes longer leads no more
    this.expiry = expiry;
  }

  public void start() {
    applyLoop.loop().execute(this::scheduleScan);
  }

  void serve(PeerMethods methods) {
    methods.answer(TtlOffer.METHOD, offer::answer);
  }

  LeaseExpiry expiry() {
    applyLoop.loop().assertCurrent();
    return expiry;
  }

  public LeaseClients clients() {
    applyLoop.loop().assertCurrent();
    return clients;
  }

  /// How long until lease `id` runs out, as far as this member, which leads, can tell; null when there is none.
  public @Nullable Long remainingNanos(long id) {
    return expiry.remainingNanos(id, now());
  }

  /// By which leases end.
  private long now() {
    return time.at(world.clock().nanos());
  }

  /// A snapshot from the leader brought other leases; this member leads nobody then.
  public void replaced(LeaseExpiry fresh) {
    expiry = fresh;
    clients.clear();
    offer.withdraw(); // the snapshot may hide grants
  }

  public void handle(Effect effect) {
    switch (effect) {
      case Effect.LeaseGranted granted -> {
        if (expiry.size() == 0) {
          time.start(world.clock().nanos());
        }
        meters.leaseGranted(granted.ttlSeconds());
        offer.granted(granted.id());
        expiry.granted(granted.id(), granted.ttlSeconds(), 0, now());
      }
      case Effect.LeaseRevoked revoked -> {
        meters.leaseRevoked();
        clients.remove(revoked.id());
        expiry.revoked(revoked.id());
        if (revoking.get(revoked.id()) instanceof Lifetime queued) {
          queued.end(); // or it could revoke the next lease with this ID
        }
      }
      case Effect.LeaseCheckpointed checkpointed ->
          expiry.checkpointed(checkpointed.id(), checkpointed.remainingTtlSeconds(), now());
      default -> {}
    }
  }

  public void promote(long inTerm) {
    if (retired) {
      return;
    }
    leadership = inTerm;
    time.start(world.clock().nanos());
    // A leader that only seems to have ended still renews leases. This also gives clients as much time as etcd does.
    expiry.promote(now(), config.raft().electionNanos() + raftLoop.skippedTimeoutNanos());
    long predecessor = transfers.predecessorIn(inTerm);
    if (predecessor != 0 && expiry.size() > 0) {
      fetchFrom(predecessor);
    }
    early.drain(WaitingTask::run);
  }

  private void fetchFrom(long predecessor) {
    Runnable onEnd =
        () -> {
          fetch = null;
          early.drain(WaitingTask::run);
        };
    long timeoutNanos = FETCH_ELECTIONS * config.raft().electionNanos();
    fetch = new TtlFetch(world.clock(), applyLoop.loop(), links, predecessor, timeoutNanos, this::adopt, onEnd);
    // the published index lacks the grants of this turn
    long appliedIndex = Math.max(applyLoop.appliedIndex(), applyLoop.machine().applier().appliedIndex());
    fetch.ask(TtlQuery.newBuilder().setTerm(leadership - 1).setAppliedIndex(appliedIndex).build());
  }

  /// Each lease keeps an election timeout, for the renewals that are on their way to the leader before.
  private void adopt(TtlPage page) {
    long nowNanos = now();
    for (TtlPage.Lease lease : page.getLeasesList()) {
      expiry.shorten(lease.getId(), nowNanos, Math.max(lease.getRemainingNanos(), config.raft().electionNanos()));
    }
  }

  /// Like [#whenPrimary], and after the fetch of the remaining TTLs: a lease must not end before the time that a client
  /// was told.
  void whenTtlsKnown(Caller caller, Runnable then, Consumer<EtcdException> refuse) {
    Runnable afterFetch =
        () -> {
          if (fetch == null) {
            then.run();
          } else {
            await(caller, () -> whenTtlsKnown(caller, then, refuse), refuse);
          }
        };
    whenPrimary(caller.on(applyLoop.loop()), afterFetch, refuse);
  }

  private void await(Caller caller, Runnable again, Consumer<EtcdException> refuse) {
    long deadlineNanos = world.clock().nanos() + config.requestTimeoutNanos();
    early.add(new WaitingTask(caller.on(Runnable::run), again, refuse), deadlineNanos);
  }

  /// Runs `then` while this member is the one who knows: now, or once it has begun to lead and applied all before its
  /// term, and in either case once that is [#confirm]ed. A client that comes in between must not hear that its lease is
  /// gone.
  ///
  /// @param caller at home on the apply loop, or [ApplyLoop#shortTasks] if `then` is short
  private void whenPrimary(Caller caller, Runnable then, Consumer<EtcdException> refuse) {
    if (retired) {
      refuse.accept(EtcdException.of(EtcdError.NO_LEADER));
    } else if (expiry.isPrimary()) {
      confirm(caller, then, refuse);
    } else {
      await(caller, () -> confirm(caller, then, refuse), refuse);
    }
  }

  /// Runs `then` if this member leads still, after a round to the others in which it would hear of its end, and with all
  /// applied that was committed when it was asked.
  private void confirm(Caller caller, Runnable then, Consumer<EtcdException> refuse) {
    long begunNanos = world.clock().nanos();
    readIndex.awaitForLeases(
        caller,
        () -> {
          if (expiry.isPrimary()) {
            confirmedNanos = begunNanos;
            renewable();
            then.run();
          } else {
            refuse.accept(EtcdException.of(EtcdError.NO_LEADER));
          }
        },
        refuse);
  }

  private void renewable() {
    if (readIndex.isLogStalled()) { // a client that waits for a write may not get to its renewal
      time.skipTo(world.clock().nanos());
      return;
    }
    long stalledNanos = time.renewable(world.clock().nanos());
    if (stalledNanos > 0 && expiry.size() > 0) {
      LOG.atInfo()
          .addKeyValue("took", Duration.ofNanos(stalledNanos))
          .log("nobody could renew a lease for a while, which counts against none");
    }
  }

  public void demote() {
    if (expiry.isPrimary() && transfers.offersTtlsOf(leadership)) {
      time.renewable(world.clock().nanos()); // a stall that lasts until now does not count
      offer.keep(leadership, expiry.remaining(now()));
    }
    if (fetch != null) {
      fetch.cancel();
      fetch = null;
    }
    expiry.demote();
    early.drain(one -> one.refuse(EtcdException.of(EtcdError.NO_LEADER)));
  }

  /// This member is removed. Raft may have it lead on for a while, but the others elect without it.
  public void retire() {
    retired = true;
    demote();
  }

  /// After the apply loop has stopped.
  public void close() {
    early.close();
  }

  boolean isRetired() {
    return retired;
  }

  /// The apply loop, which a thread may borrow only for a few renewals. Any thread.
  Executor homeFor(int renewals) {
    return renewals <= SHORT_TASK_LEASES_MAX ? applyLoop.shortTasks() : applyLoop.loop();
  }

  /// Renews leases on the leader, after one confirmation for all.
  ///
  /// @param ttlSeconds for each lease its TTL, 0 if it is gone, or [#EXPIRED]
  void renew(List<Long> ids, Reply<List<Long>> ttlSeconds) {
    long arrivedNanos = world.clock().nanos();
    whenPrimary(Caller.member(homeFor(ids.size())), () -> renewNow(ids, arrivedNanos, ttlSeconds), ttlSeconds::refuse);
  }

  /// Whether the last confirmation was more than an election timeout old at `nanos`. Raft can then depose this leader.
  boolean mayStepDownAt(long nanos) {
    return confirmedNanos != null && nanos - confirmedNanos > config.raft().electionNanos();
  }

  /// Renews leases without a confirmation, for as long as Raft lets a leader go on without a quorum: up to two election
  /// timeouts after the last one. The next leader's TTLs cover that time: the others wait for one election timeout, and
  /// [#promote] adds another. But voters that have restarted do not wait. So if the request came more than one election
  /// timeout after the confirmation, the excess is taken off the TTL in the response.
  ///
  /// @return as for [#renew], or null if the request must wait for its confirmation
  @Nullable List<Long> renewUnconfirmed(List<Long> ids, long arrivedNanos) {
    long electionNanos = config.raft().electionNanos();
    if (confirmedNanos == null
        || arrivedNanos - confirmedNanos >= 2 * electionNanos
        || world.clock().nanos() - arrivedNanos >= electionNanos) {
      return null;
    }
    long excessNanos = Math.max(0, arrivedNanos - confirmedNanos - electionNanos);
    long excessSeconds = Math.ceilDiv(excessNanos, TimeUnit.SECONDS.toNanos(1));
    List<Long> ttlSeconds = new ArrayList<>(ids.size());
    for (long id : ids) {
      if (!(expiry.renew(id, now()) instanceof Renewal.Renewed renewed) || renewed.ttlSeconds() <= excessSeconds) {
        return null;
      }
      ttlSeconds.add(renewed.ttlSeconds() - excessSeconds);
    }
    meters.leasesRenewed(ids.size());
    return ttlSeconds;
  }

  private void renewNow(List<Long> ids, long arrivedNanos, Reply<List<Long>> reply) {
    world.failpoints().reach(Failpoint.BEFORE_CHECKPOINT_IN_LEASE_RENEW);
    long nowNanos = now();
    List<Long> ttlSeconds = new ArrayList<>(ids.size());
    List<Request.LeaseCheckpoint.Remaining> cleared = new ArrayList<>();
    int renewedCount = 0;
    for (long id : ids) {
      switch (expiry.renew(id, time.at(arrivedNanos), nowNanos)) {
        case Renewal.Renewed renewed -> {
          renewedCount++;
          ttlSeconds.add(renewed.ttlSeconds());
        }
        case Renewal.Refused refused -> {
          switch (refused) {
            case NOT_FOUND -> ttlSeconds.add(0L);
            case EXPIRED -> ttlSeconds.add(EXPIRED);
            case CLEAR_CHECKPOINT_FIRST -> cleared.add(new Request.LeaseCheckpoint.Remaining(id, 0));
            case NOT_PRIMARY -> {
              reply.refuse(EtcdException.of(EtcdError.NO_LEADER));
              return;
            }
          }
        }
      }
    }
    if (cleared.isEmpty()) {
      meters.leasesRenewed(renewedCount);
      reply.complete(ttlSeconds);
    } else {
      // A renewed lease has its full time again, so the checkpoint that says otherwise must go first.
      int count = Math.min(cleared.size(), LeaseExpiry.CHECKPOINTS_PER_REQUEST_MAX);
      Request clearing = new Request.LeaseCheckpoint(cleared.subList(0, count));
      proposals.propose(Login.MEMBER, clearing, outcome -> renew(ids, reply), reply::refuse);
    }
  }

  private void scheduleScan() {
    applyLoop
        .loop()
        .schedule(
            SCAN_NANOS,
            () -> {
              scan();
              scheduleScan();
            });
  }

  private void scan() {
    early.timeOut(world.clock().nanos());
    if (!expiry.isPrimary() || expiry.size() == 0) {
      return;
    }
    long begunNanos = world.clock().nanos();
    // what was committed by now is applied then: a lease granted anew under the same id is not taken for the old one
    confirm(Caller.member(applyLoop.loop()), () -> revokeExpiredBy(begunNanos), why -> {});
    List<Request.LeaseCheckpoint.Remaining> due =
        expiry.dueCheckpoints(now(), LeaseExpiry.CHECKPOINTS_PER_REQUEST_MAX);
    if (!due.isEmpty()) {
      proposals.proposeIn(leadership, Lifetime.ENDLESS, new Request.LeaseCheckpoint(due), outcome -> {}, why -> {});
    }
  }

  private void revokeExpiredBy(long nanos) {
    if (!revoking.isEmpty()) {
      return; // the last scan's are still under way
    }
    for (long id : expiry.expired(time.at(nanos), LeaseExpiry.EXPIRED_PER_SCAN_MAX)) {
      revoke(id);
    }
  }

  private void revoke(long id) {
    Lifetime lifetime = new Lifetime(null, 1);
    revoking.put(id, lifetime);
    meters.leaseExpired();
    proposals.proposeIn(
        leadership,
        lifetime,
        new Request.LeaseRevoke(id),
        outcome -> revoking.remove(id),
        why -> applyLoop.loop().execute(() -> revoking.remove(id)));
  }
}
