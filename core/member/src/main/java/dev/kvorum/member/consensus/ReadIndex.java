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
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Linearizable reads: a read may be served once everything committed when it arrived has been applied here, and this
/// member's leader was a leader after that (Raft thesis §6.4).
///
/// One round serves all readers that waited when it began. A round is asked for again, under a new id, every 500 ms
/// until its readers' time is up; an answer to any of its ids counts. Owned by the raft loop.
///
/// A sole voter that leads needs no round: nobody else can have been elected without its vote, so the commit index it
/// has published is the one to wait for, and the reader's own thread can see to it.
///
/// While an append to the log takes longer than an election timeout, reads wait for it, as in etcd. The data could be
/// served, but tools such as `etcdctl endpoint health` take a linearizable read as proof that the member works.
public final class ReadIndex {
  private static final Logger LOG = LoggerFactory.getLogger(ReadIndex.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Clock clock;
  private final MemberConfig config;
  private final RaftLoop raftLoop;
  private final ApplyLoop applyLoop;
  private final RequestIds ids;
  private final Meters meters;
  private List<Reader> waitingForLog = new ArrayList<>();
  private List<Reader> gathering = new ArrayList<>();
  private List<Reader> inRound = List.of();
  private final Set<Bytes> roundIds = new LinkedHashSet<>();
  private long roundSentNanos;
  private long sentId;
  private volatile boolean logStalled;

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
    // Behind what its loop has in hand: all reads of that turn share a round, and none could be served before its end.
    home.execute(() -> gather(reader, false));
  }

  /// Like [#await], for a health check: it also waits for the append that is under way, however short, and the request
  /// timeout includes the wait for the apply loop.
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
    if (logStalled || (isProbe && raftLoop.isAppending())) {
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

  /// Begins a round for those who gathered, unless one is under way.
  void begin() {
    if (inRound.isEmpty() && !gathering.isEmpty()) {
      inRound = gathering;
      gathering = new ArrayList<>();
      send();
    }
  }

  private void send() {
    sentId = ids.next();
    Bytes id = Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(sentId).array());
    roundIds.add(id);
    roundSentNanos = clock.nanos();
    raftLoop.requestReadIndex(id);
  }

  void confirmed(ReadState state) {
    if (!roundIds.contains(state.context())) {
      ignore(state.context());
      return;
    }
    List<Reader> readers = endRound();
    for (Reader reader : readers) {
      applyLoop.whenApplied(state.index(), reader.home, reader.serve, reader.refuse);
    }
    begin();
  }

  /// The round with that id was given up, or has had another answer.
  private void ignore(Bytes id) {
    meters.readIndexSlow();
    LOG.atWarn()
        .addKeyValue("received-request-id", id.size() == Long.BYTES ? new BigInteger(1, id.array()) : BigInteger.ZERO)
        .log(
            "ignored out-of-date read index response; local node read indexes queueing up and waiting to be in sync"
                + " with leader");
  }

  private List<Reader> endRound() {
    List<Reader> readers = inRound;
    inRound = List.of();
    roundIds.clear();
    return readers;
  }

  void tick(boolean isLogStalled) {
    logStalled = isLogStalled;
    long now = clock.nanos();
    waitingForLog = refuseLate(waitingForLog, now);
    gathering = refuseLate(gathering, now);
    if (!inRound.isEmpty()) {
      inRound = refuseLate(inRound, now);
      if (inRound.isEmpty()) {
        roundIds.clear();
        meters.readIndexSlow();
        LOG.atWarn()
            .addKeyValue("timeout", Duration.ofNanos(config.requestTimeoutNanos()))
            .log("timed out waiting for read index response (local node might have slow network)");
      } else if (now - roundSentNanos >= RETRY_NANOS) {
        LOG.atWarn()
            .addKeyValue("sent-request-id", new BigInteger(Long.toUnsignedString(sentId)))
            .addKeyValue("retry-timeout", Duration.ofNanos(RETRY_NANOS))
            .log("waiting for ReadIndex response took too long, retrying");
        send();
      }
    }
  }

  private static List<Reader> refuseLate(List<Reader> readers, long now) {
    List<Reader> left = new ArrayList<>();
    for (Reader reader : readers) {
      if (now - reader.deadlineNanos >= 0) {
        reader.refuse(EtcdError.TIMEOUT);
      } else {
        left.add(reader);
      }
    }
    return left;
  }

  void leaderChanged() {
    List<Reader> readers = endRound();
    if (!readers.isEmpty()) {
      meters.readIndexFailed();
    }
    readers.forEach(reader -> reader.refuse(EtcdError.LEADER_CHANGED));
  }

  void stop() {
    List<Reader> all = new ArrayList<>(endRound());
    all.addAll(waitingForLog);
    waitingForLog.clear();
    all.addAll(gathering);
    gathering = new ArrayList<>();
    for (Reader reader : all) {
      reader.refuse(EtcdError.STOPPED);
    }
  }
}
