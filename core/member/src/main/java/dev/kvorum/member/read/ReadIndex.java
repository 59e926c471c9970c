package dev.kvorum.member.read;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.consensus.RaftStatus;
import dev.kvorum.member.consensus.RequestIds;
import dev.kvorum.member.consensus.Stalls;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.WaitQueue;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.raft.RawNode;
import dev.kvorum.raft.ReadState;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Linearizable reads: a read may be served once everything committed when it arrived has been applied here, and this
/// member's leader was a leader after that (Raft thesis §6.4).
///
/// The answer to a round serves all readers that waited when it began, also those of earlier rounds. Rounds overlap, so
/// that a read between distant members does not wait for the round of other reads. While no answer comes, another round
/// begins every 500 ms, until the readers' time is up. Owned by the raft loop.
///
/// A sole voter that leads needs no round: no other member can have been elected, so the reader's thread only waits for
/// the published commit index.
///
/// While an append to the log takes longer than an election timeout, reads wait for it, as in etcd. The data could be
/// served, but tools such as `etcdctl endpoint health` take a linearizable read as proof that the member works.
public final class ReadIndex implements RaftLoop.Reads {
  private static final Logger LOG = LoggerFactory.getLogger(ReadIndex.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  /// The least time between rounds that overlap. Members that answer sooner have one round at a time.
  private static final long ROUND_SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final int ROUNDS_MAX = 32;

  private final Clock clock;
  private final MemberConfig config;
  private final RawNode node;
  private final RaftLoop raftLoop;
  private final ApplyLoop applyLoop;
  private final RequestIds ids;
  private final Meters meters;

  /// The rank of a reader is the first round that can serve it.
  private final WaitQueue<Reader> readers;

  /// Reads that wait for a stalled log before they become readers. They have twice the request timeout, as in etcd
  /// behind an unanswered read.
  private final WaitQueue<Reader> held;

  /// Health checks that wait for the disk before they become readers.
  private final WaitQueue<Reader> probes;
  /// The rounds without an answer, oldest first.
  private final ArrayDeque<Round> rounds = new ArrayDeque<>();

  private long nextRound;
  /// The read index of the last answered round.
  private long confirmedIndex;
  /// Readers time out at most once in a request timeout, and not while earlier ones wait for the apply loop. In etcd,
  /// the time of a read begins when the reads before it have ended, so it outlasts a longer outage.
  private long nextTimeoutNanos;
  private boolean isBeginScheduled;
  private boolean isCommitLate;
  private volatile boolean logStalled;

  private record Round(long number, Bytes id, long sentNanos) {}

  private final class Reader extends WaitingTask {
    final long deadlineNanos = clock.nanos() + config.requestTimeoutNanos();

    Reader(Caller caller, Runnable serve, Consumer<EtcdException> refuse) {
      super(caller, serve, refuse);
    }
  }

  public ReadIndex(
      Fairness fairness, MemberConfig config, RawNode node, RaftLoop raftLoop, ApplyLoop applyLoop, RequestIds ids,
      Meters meters) {
    this.clock = fairness.clock();
    this.config = config;
    this.node = node;
    this.readers = new WaitQueue<>(fairness, raftLoop.shortTasks());
    this.held = new WaitQueue<>(fairness, raftLoop.shortTasks());
    this.probes = new WaitQueue<>(fairness, raftLoop.shortTasks());
    this.raftLoop = raftLoop;
    this.applyLoop = applyLoop;
    this.ids = ids;
    this.meters = meters;
    this.nextTimeoutNanos = clock.nanos();
  }

  /// Runs `serve` when a read that arrives now may be served: at once on this thread if that is known, and otherwise
  /// at the caller's home. Any thread.
  @Override
  public void await(Caller caller, Runnable serve, Consumer<EtcdException> refuse) {
    await(caller, serve, refuse, true);
  }

  private void await(Caller caller, Runnable serve, Consumer<EtcdException> refuse, boolean waitsForLog) {
    RaftStatus raft = raftLoop.status();
    if (raft.leader() && raft.soleVoter() && applyLoop.appliedTerm() == raft.term() && !logStalled) {
      if (applyLoop.appliedIndex() >= raft.committed()) {
        serve.run();
      } else {
        applyLoop.whenApplied(raft.committed(), new WaitingTask(caller, serve, refuse));
      }
      return;
    }
    // Queue it behind the loop's pending tasks, so that all reads of this turn share a round.
    Consumer<Reader> add = waitsForLog ? this::addOrHold : this::addReader;
    caller.home().execute(() -> offer(new Reader(caller, serve, refuse), add));
  }

  /// Like [#await], but a stalled log does not delay it. Clients give up a lease whose renewal is late.
  public void awaitForLeases(Caller caller, Runnable serve, Consumer<EtcdException> refuse) {
    await(caller, serve, refuse, false);
  }

  /// Any thread.
  public boolean isLogStalled() {
    return logStalled;
  }

  /// Like [#await], for a health check: it also waits for the append that is under way, however short, and for a commit
  /// of the database that has taken an election timeout. The request timeout includes the wait for the apply loop.
  public void probe(Caller caller, Runnable healthy, Consumer<EtcdException> refuse) {
    Lifetime own = new Lifetime(null, 1);
    Consumer<Runnable> once =
        answer -> {
          if (own.end()) {
            caller.home().execute(answer);
          }
        };
    Consumer<EtcdException> fail = why -> once.accept(() -> refuse.accept(why));
    Runnable timeOut = () -> fail.accept(EtcdException.of(EtcdError.TIMEOUT));
    raftLoop.loop().schedule(config.requestTimeoutNanos(), timeOut);
    applyLoop.loop().schedule(config.requestTimeoutNanos(), timeOut); // either loop may be the one that hangs
    caller.lifetime().whenEnded(() -> fail.accept(EtcdException.of(EtcdError.CONTEXT_CANCELED)));
    offer(new Reader(caller.with(own), () -> once.accept(healthy), fail), this::addProbe);
  }

  private void offer(Reader reader, Consumer<Reader> add) {
    if (!raftLoop.loop().offerShort(() -> add.accept(reader))) {
      reader.refuse(raftLoop.refusal());
    }
  }

  private void addOrHold(Reader reader) {
    if (logStalled) {
      held.add(reader, reader.deadlineNanos + config.requestTimeoutNanos());
    } else {
      addReader(reader);
    }
  }

  private void addReader(Reader reader) {
    readers.add(reader, nextRound);
  }

  private void addProbe(Reader probe) {
    if (isCommitLate || raftLoop.isAppending()) {
      probes.add(probe);
    } else {
      addReader(probe);
    }
  }

  @Override
  public void logAdvanced() {
    logStalled = false;
    if (held.size() > 0) {
      postponeTimeouts();
      held.drain(this::addReader);
    }
    if (!isCommitLate && probes.size() > 0) {
      probes.drain(this::addReader);
    }
  }

  /// Begins a round for the readers that no round will serve, unless the last round is too recent.
  @Override
  public void begin() {
    if (readers.size() == 0 || rounds.size() >= ROUNDS_MAX) {
      return;
    }
    if (rounds.isEmpty()) {
      send();
    } else if (!isBeginScheduled && readers.waiting().getLast().rank() == nextRound) {
      long waitNanos = rounds.getLast().sentNanos() + ROUND_SPACING_NANOS - clock.nanos();
      if (waitNanos > 0) {
        isBeginScheduled = true;
        raftLoop.loop().schedule(waitNanos, () -> isBeginScheduled = false); // each turn of the loop calls this method
      } else {
        send();
      }
    }
  }

  private void send() {
    Bytes id = Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(ids.next()).array());
    rounds.add(new Round(nextRound++, id, clock.nanos()));
    node.readIndex(id);
  }

  @Override
  public void confirmed(ReadState state) {
    Round answered = rounds.stream().filter(round -> round.id().equals(state.context())).findAny().orElse(null);
    if (answered == null) {
      ignore(state.context());
      return;
    }
    confirmedIndex = state.index();
    rounds.removeIf(round -> round.number() <= answered.number());
    readers.drain(one -> one.rank() <= answered.number(), one -> applyLoop.whenApplied(state.index(), one));
    begin();
  }

  /// The round with that id was given up, or has had another answer.
  private void ignore(Bytes id) {
    meters.readIndexSlow();
    LOG.atWarn()
        .addKeyValue("received-request-id", number(id))
        .log(
            "ignored out-of-date read index response; local node read indexes queueing up and waiting to be in sync"
                + " with leader");
  }

  private static BigInteger number(Bytes id) {
    return id.size() == Long.BYTES ? new BigInteger(1, id.array()) : BigInteger.ZERO;
  }

  @Override
  public void tick(Stalls stalls) {
    logStalled = stalls.isWalStalled();
    if (isCommitLate != stalls.isCommitLate()) {
      isCommitLate = !isCommitLate;
      probes.drain(this::addProbe);
    }
    long now = clock.nanos();
    held.timeOut(now);
    if (applyLoop.appliedIndex() < confirmedIndex) {
      postponeTimeouts();
    }
    boolean hasTimedOut = now - nextTimeoutNanos >= 0 && refuseLate(now);
    if (rounds.isEmpty()) {
      return;
    }
    Round last = rounds.getLast();
    boolean isOverdue = now - last.sentNanos() >= RETRY_NANOS;
    if (readers.size() == 0 || readers.waiting().getFirst().rank() > last.number()) {
      if (hasTimedOut) {
        meters.readIndexSlow();
        LOG.atWarn()
            .addKeyValue("timeout", Duration.ofNanos(config.requestTimeoutNanos()))
            .log("timed out waiting for read index response (local node might have slow network)");
      }
      if (hasTimedOut || isOverdue) {
        rounds.clear();
      }
    } else if (isOverdue) {
      LOG.atWarn()
          .addKeyValue("sent-request-id", number(last.id()))
          .addKeyValue("retry-timeout", Duration.ofNanos(RETRY_NANOS))
          .log("waiting for ReadIndex response took too long, retrying");
      if (rounds.size() >= ROUNDS_MAX) {
        rounds.removeFirst();
      }
      send();
    }
  }

  private boolean refuseLate(long now) {
    int before = readers.size();
    readers.drain(
        reader -> now - reader.deadlineNanos >= 0, reader -> reader.refuse(EtcdException.of(EtcdError.TIMEOUT)));
    if (readers.size() < before) {
      postponeTimeouts();
    }
    return readers.size() < before;
  }

  private void postponeTimeouts() {
    nextTimeoutNanos = clock.nanos() + config.requestTimeoutNanos();
  }

  /// All readers wait for a new round, as long as their time lasts. Many clients do not repeat a read that is refused.
  @Override
  public void leaderChanged(long leader) {
    if (leader == 0 && !rounds.isEmpty()) {
      meters.readIndexFailed();
    }
    rounds.clear();
  }

  @Override
  public void close() {
    readers.close();
    held.close();
    probes.close();
  }
}
