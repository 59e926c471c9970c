package dev.kvorum.member.consensus;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.raft.ReadState;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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
public final class ReadIndex {
  private static final Logger LOG = LoggerFactory.getLogger(ReadIndex.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  /// The least time between rounds that overlap. Members that answer sooner have one round at a time.
  private static final long ROUND_SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final int ROUNDS_MAX = 32;

  private final Clock clock;
  private final MemberConfig config;
  private final RaftLoop raftLoop;
  private final ApplyLoop applyLoop;
  private final RequestIds ids;
  private final Meters meters;
  private final List<Reader> waitingForLog = new ArrayList<>();
  private final List<Reader> waitingForDatabase = new ArrayList<>();
  private List<Reader> gathering = new ArrayList<>();
  /// The rounds without an answer, oldest first.
  private final ArrayDeque<Round> rounds = new ArrayDeque<>();
  /// Readers time out at most once in a request timeout. In etcd, the time of a read that arrives behind an unanswered
  /// one begins when that one fails, so it outlasts a longer outage.
  private long nextTimeoutNanos;
  private boolean isBeginScheduled;
  private boolean isCommitLate;
  private volatile boolean logStalled;

  private record Round(Bytes id, long sentNanos, List<Reader> readers) {}

  private record Reader(Runnable serve, Consumer<EtcdException> refuse, Executor home, long deadlineNanos) {
    void refuse(EtcdError why) {
      home.execute(() -> refuse.accept(EtcdException.of(why)));
    }
  }

  ReadIndex(Clock clock, MemberConfig config, RaftLoop raftLoop, ApplyLoop applyLoop, RequestIds ids, Meters meters) {
    this.clock = clock;
    this.config = config;
    this.raftLoop = raftLoop;
    this.applyLoop = applyLoop;
    this.ids = ids;
    this.meters = meters;
    this.nextTimeoutNanos = clock.nanos();
  }

  /// Runs `serve` when a read that arrives now may be served: at once on this thread if that is known, else later on
  /// `home`. Any thread.
  public void await(Executor home, Runnable serve, Consumer<EtcdException> refuse) {
    RaftStatus raft = raftLoop.status();
    if (raft.leader() && raft.soleVoter() && applyLoop.appliedTerm() == raft.term() && !logStalled) {
      if (applyLoop.appliedIndex() >= raft.committed()) {
        serve.run();
      } else {
        applyLoop.whenApplied(raft.committed(), home, serve, refuse);
      }
      return;
    }
    Reader reader = new Reader(serve, refuse, home, clock.nanos() + config.requestTimeoutNanos());
    // Queue it behind the loop's pending tasks, so that all reads of this turn share a round.
    home.execute(() -> gather(reader, false));
  }

  /// Like [#await], for a health check: it also waits for the append that is under way, however short, and for a commit
  /// of the database that has taken an election timeout. The request timeout includes the wait for the apply loop.
  public void probe(Executor home, Runnable healthy, Consumer<EtcdException> refuse) {
    AtomicBoolean answered = new AtomicBoolean();
    Consumer<Runnable> once =
        answer -> {
          if (answered.compareAndSet(false, true)) {
            answer.run();
          }
        };
    long timeoutNanos = config.requestTimeoutNanos();
    Reader reader =
        new Reader(
            () -> once.accept(healthy), why -> once.accept(() -> refuse.accept(why)), home,
            clock.nanos() + timeoutNanos);
    Runnable timeOut = () -> reader.refuse(EtcdError.TIMEOUT);
    raftLoop.loop().schedule(timeoutNanos, timeOut);
    applyLoop.loop().schedule(timeoutNanos, timeOut); // either loop may be the one that hangs
    gather(reader, true);
  }

  private void gather(Reader reader, boolean isProbe) {
    if (!raftLoop.loop().offerShort(() -> enqueue(reader, isProbe))) {
      reader.refuse.accept(raftLoop.refusal());
    }
  }

  private void enqueue(Reader reader, boolean isProbe) {
    if (isProbe && isCommitLate) {
      waitingForDatabase.add(reader);
    } else if (logStalled || (isProbe && raftLoop.isAppending())) {
      waitingForLog.add(reader);
    } else {
      gathering.add(reader);
    }
  }

  /// An append has become durable.
  void logAdvanced() {
    logStalled = false;
    if (!waitingForLog.isEmpty()) {
      gathering.addAll(waitingForLog);
      waitingForLog.clear();
    }
  }

  /// Begins a round for the readers that have gathered, unless the last round is too recent.
  void begin() {
    if (gathering.isEmpty() || isBeginScheduled && !rounds.isEmpty() || rounds.size() >= ROUNDS_MAX) {
      return;
    }
    long waitNanos = rounds.isEmpty() ? 0 : rounds.getLast().sentNanos() + ROUND_SPACING_NANOS - clock.nanos();
    if (waitNanos > 0) {
      isBeginScheduled = true;
      raftLoop.loop().schedule(waitNanos, () -> isBeginScheduled = false); // each turn of the loop calls this method
    } else {
      List<Reader> readers = gathering;
      gathering = new ArrayList<>();
      send(readers);
    }
  }

  private void send(List<Reader> readers) {
    Bytes id = Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(ids.next()).array());
    rounds.add(new Round(id, clock.nanos(), readers));
    raftLoop.requestReadIndex(id);
  }

  void confirmed(ReadState state) {
    if (rounds.stream().noneMatch(round -> round.id().equals(state.context()))) {
      ignore(state.context());
      return;
    }
    Round served;
    do {
      served = rounds.removeFirst();
      for (Reader reader : served.readers()) {
        applyLoop.whenApplied(state.index(), reader.home, reader.serve, reader.refuse);
      }
    } while (!rounds.isEmpty() && !served.id().equals(state.context()));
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

  void tick(boolean isLogStalled, boolean isCommitLateNow) {
    logStalled = isLogStalled;
    isCommitLate = isCommitLateNow;
    if (!isCommitLate) {
      waitingForDatabase.forEach(probe -> enqueue(probe, true));
      waitingForDatabase.clear();
    }
    long now = clock.nanos();
    boolean hadReaders = hasReadersInRounds();
    if (now - nextTimeoutNanos >= 0) {
      refuseLate(waitingForLog, now);
      refuseLate(waitingForDatabase, now);
      refuseLate(gathering, now);
      rounds.forEach(round -> refuseLate(round.readers(), now));
    }
    if (!hasReadersInRounds()) {
      rounds.clear();
      if (hadReaders) {
        meters.readIndexSlow();
        LOG.atWarn()
            .addKeyValue("timeout", Duration.ofNanos(config.requestTimeoutNanos()))
            .log("timed out waiting for read index response (local node might have slow network)");
      }
    } else if (now - rounds.getLast().sentNanos() >= RETRY_NANOS) {
      LOG.atWarn()
          .addKeyValue("sent-request-id", number(rounds.getLast().id()))
          .addKeyValue("retry-timeout", Duration.ofNanos(RETRY_NANOS))
          .log("waiting for ReadIndex response took too long, retrying");
      send(new ArrayList<>());
    }
  }

  private boolean hasReadersInRounds() {
    return rounds.stream().anyMatch(round -> !round.readers().isEmpty());
  }

  private void refuseLate(List<Reader> readers, long now) {
    List<Reader> late = new ArrayList<>();
    readers.removeIf(reader -> now - reader.deadlineNanos >= 0 && late.add(reader));
    if (!late.isEmpty()) {
      nextTimeoutNanos = now + config.requestTimeoutNanos();
      late.forEach(reader -> reader.refuse(EtcdError.TIMEOUT));
    }
  }

  /// All readers wait for a new round, as long as their time lasts. Many clients do not repeat a read that is refused.
  void leaderChanged(long leader) {
    if (leader == 0 && !rounds.isEmpty()) {
      meters.readIndexFailed();
    }
    endRounds();
  }

  /// Returns the readers of all rounds to those that gather.
  private void endRounds() {
    while (!rounds.isEmpty()) {
      gathering.addAll(0, rounds.removeLast().readers());
    }
  }

  void stop() {
    endRounds();
    List<Reader> all = gathering;
    all.addAll(waitingForLog);
    waitingForLog.clear();
    all.addAll(waitingForDatabase);
    waitingForDatabase.clear();
    gathering = new ArrayList<>();
    all.forEach(reader -> reader.refuse(EtcdError.STOPPED));
  }
}
