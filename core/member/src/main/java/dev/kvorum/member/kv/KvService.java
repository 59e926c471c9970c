package dev.kvorum.member.kv;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.env.World;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.apply.RequestTimes;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.quota.QuotaCheck;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.read.FairWorkers;
import dev.kvorum.member.read.ReadIndex;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.PacedAnswer;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.member.storage.CompactionJob;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.state.RequestChecks;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The KV RPCs. They validate a request, check its quotas or wait for its read index, and pass it on to [RangeReads]
/// or [KeyWrites]. Any thread; never blocks.
public final class KvService {
  private final MemberConfig config;
  private final Proposals proposals;
  private final ReadIndex readIndex;
  private final QuotaGuard quota;
  private final QuotaCheck prefixQuotas;
  private final Admission admission;
  private final Headers headers;
  private final CompactionJob compaction;
  private final World world;
  private final FairWorkers workers;
  private final RequestTimes times;
  private final LargeAnswers largeAnswers;
  private final AnswerMemory answers;
  private final ViewReader reader;
  private final RangeReads ranges;
  private final KeyWrites writes;

  public KvService(
      World world,
      MemberConfig config,
      Proposals proposals,
      ReadIndex readIndex,
      QuotaGuard quota,
      Supplier<KvView> views,
      Admission admission,
      Headers headers,
      CompactionJob compaction,
      RequestTimes times,
      Fairness fairness,
      QuotaCheck prefixQuotas) {
    this.config = config;
    this.proposals = proposals;
    this.readIndex = readIndex;
    this.quota = quota;
    this.prefixQuotas = prefixQuotas;
    this.admission = admission;
    this.headers = headers;
    this.compaction = compaction;
    this.world = world;
    this.workers = new FairWorkers(fairness, world.loops(), config.batches().waitingRequests());
    this.times = times;
    this.answers = new AnswerMemory(fairness);
    this.largeAnswers = new LargeAnswers(workers, answers);
    this.reader = new ViewReader(views, admission, workers, answers, config.batches().inlineKeys());
    this.ranges = new RangeReads(reader, answers, largeAnswers, headers, times);
    this.writes = new KeyWrites(proposals, admission, reader, workers, largeAnswers, headers);
  }

  public void range(Request.Range request, Caller caller, Reply<Encoded> reply) {
    if (refused(RequestChecks.range(request), reply)) {
      return;
    }
    Reply<Encoded> timed = timed("Range", request, reply);
    if (request.serializable()) {
      ranges.serve(request, caller, timed);
    } else {
      awaitReadIndex(caller, () -> ranges.serve(request, caller, timed), timed::refuse);
    }
  }

  private void awaitReadIndex(Caller caller, Runnable read, Consumer<EtcdException> refuse) {
    caller.trace().enter(RequestTrace.Phase.READ_INDEX);
    readIndex.await(
        caller,
        () -> {
          caller.trace().enter(RequestTrace.Phase.APPLY);
          read.run();
        },
        refuse);
  }

  /// Where all responses of the member wait for memory.
  public AnswerMemory answers() {
    return answers;
  }

  /// Moves the large ranges that wait for their clients to the newest view.
  public void renewViews() {
    largeAnswers.renewViews();
  }

  /// Large ranges being answered in pieces; for metrics.
  public int largeReadsRunning() {
    return largeAnswers.runningCount();
  }

  /// Large ranges that wait for memory; for metrics.
  public int largeReadsWaiting() {
    return largeAnswers.waitingCount();
  }

  public void rangeStream(Request.Range request, Caller caller, StreamReply<Encoded> reply) {
    EtcdError wrong = RequestChecks.rangeStream(request);
    if (wrong != null) {
      reply.refuse(EtcdException.of(wrong));
      return;
    }
    int bytesMax = config.requests().bytesMax();
    Supplier<KvView> seen = () -> reader.judged(request, caller);
    PacedAnswer.Workers steps = workers.forSteps(caller);
    ChunkMemory chunks = new ChunkMemory(answers, caller);
    Runnable serve =
        new RangeStreamer(request, seen, headers, bytesMax, world.failpoints(), steps, times, chunks, reply)::start;
    if (request.serializable()) {
      serve.run();
    } else {
      awaitReadIndex(caller, serve, reply::refuse);
    }
  }

  public void put(Request.Put request, Caller caller, Reply<Encoded> reply) {
    if (admitted(request, caller, reply) && !refused(RequestChecks.put(request), reply)) {
      prefixQuotas.admit(request, caller, reply, counted -> writes.propose(request, caller, counted));
    }
  }

  public void deleteRange(Request.DeleteRange request, Caller caller, Reply<Encoded> reply) {
    if (!refused(RequestChecks.deleteRange(request), reply)) {
      writes.propose(request, caller, reply);
    }
  }

  public void txn(Request.Txn request, Caller caller, Reply<Encoded> reply) {
    if (!admitted(request, caller, reply)
        || refused(RequestChecks.txn(request, config.requests().txnOperationsMax()), reply)) {
      return;
    }
    if (!request.readOnly()) {
      prefixQuotas.admit(request, caller, reply, counted -> writes.propose(request, caller, counted));
      return;
    }
    Reply<Encoded> timed = timed("ReadonlyTxn", request, reply);
    if (request.serializable()) {
      ranges.serve(request, caller, timed);
    } else {
      awaitReadIndex(caller, () -> ranges.serve(request, caller, timed), timed::refuse);
    }
  }

  public void compact(CompactionRequest request, Caller caller, Reply<Encoded> reply) {
    Request.Compact compact = new Request.Compact(request.getRevision(), request.getPhysical());
    proposals.propose(
        caller,
        compact,
        outcome -> {
          if (compact.physical() && outcome.response() != null) {
            compaction.whenIdle(new WaitingTask(caller, () -> headers.answer(outcome, reply), reply::refuse));
          } else {
            headers.answer(outcome, reply);
          }
        },
        reply);
  }

  private Reply<Encoded> timed(String type, Request request, Reply<Encoded> reply) {
    long begun = times.now();
    return new Reply<>() {
      @Override
      public boolean takesPieces(boolean areNested) {
        return reply.takesPieces(areNested);
      }

      @Override
      public StreamReply<Encoded> inPieces(int sizeBytes) {
        times.read(type, request, null, sizeBytes, null, begun);
        return reply.inPieces(sizeBytes);
      }

      @Override
      public void complete(Encoded answer) {
        times.read(type, request, answer, answer.size(), null, begun);
        reply.complete(answer);
      }

      @Override
      public void refuse(EtcdException why) {
        times.read(type, request, null, 0, why, begun);
        reply.refuse(why);
      }
    };
  }

  /// Checks the quota. Only a caller with write permission is told that the db is full.
  private boolean admitted(Request request, Caller caller, Reply<Encoded> reply) {
    if (quota.admits(request)) {
      return true;
    }
    if (refused(admission.refusal(request, caller), reply)) {
      return false;
    }
    quota.raiseAlarm(proposals, () -> reply.refuse(QuotaGuard.refusal()));
    return false;
  }

  private static boolean refused(@Nullable EtcdError wrong, Reply<Encoded> reply) {
    if (wrong == null) {
      return false;
    }
    reply.refuse(EtcdException.of(wrong));
    return true;
  }
}
