package dev.kvorum.member.kv;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.env.World;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.apply.DiskFailure;
import dev.kvorum.member.apply.RequestTimes;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.Headers;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.call.PacedAnswer;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.call.RequestTrace;
import dev.kvorum.member.call.StreamReply;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.Proposals;
import dev.kvorum.member.consensus.ReadIndex;
import dev.kvorum.member.fair.FairWorkers;
import dev.kvorum.member.fair.Fairness;
import dev.kvorum.member.host.Damage;
import dev.kvorum.member.maintenance.CompactionJob;
import dev.kvorum.member.quota.QuotaCheck;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.KvReader;
import dev.kvorum.state.RequestChecks;
import dev.kvorum.state.ResponseCodec;
import dev.kvorum.state.keys.KeyScan;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The KV RPCs: validation, proposals, reads and responses.
///
/// Any thread; never blocks. Small reads from memory run on the caller's loop, and other reads on a worker. A response
/// that is too large for memory is sent in chunks ([LargeRange]). The memory for a response is charged to the caller's
/// account first.
public final class KvService {
  /// A range with more keys is chunked without first trying to read it whole.
  private static final long KEYS_WHOLE_MAX = 16_384;

  /// A response with more bytes of records is chunked, if the request allows that.
  private static final long WHOLE_BYTES_MAX = 1L << 20;

  /// For the estimate of a read. The time that it really takes is charged afterwards.
  private static final long KEY_NANOS = 100;

  private final MemberConfig config;
  private final Proposals proposals;
  private final ReadIndex readIndex;
  private final QuotaGuard quota;
  private final QuotaCheck prefixQuotas;
  private final Supplier<KvView> views;
  private final Admission admission;
  private final Headers headers;
  private final CompactionJob compaction;
  private final World world;
  private final FairWorkers workers;
  private final RequestTimes times;
  private final LargeReads largeReads;

  /// A range with more keys runs on a worker.
  private final long inlineKeys;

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
      MemoryBudget memory,
      Fairness fairness,
      QuotaCheck prefixQuotas) {
    this.config = config;
    this.proposals = proposals;
    this.readIndex = readIndex;
    this.quota = quota;
    this.prefixQuotas = prefixQuotas;
    this.views = views;
    this.admission = admission;
    this.headers = headers;
    this.compaction = compaction;
    this.world = world;
    this.workers = new FairWorkers(fairness, world.loops(), config.batches().waitingRequests());
    this.inlineKeys = config.batches().inlineKeys();
    this.times = times;
    this.largeReads = new LargeReads(memory, fairness);
  }

  public void range(Request.Range request, Caller caller, Reply<Encoded> reply) {
    if (refused(RequestChecks.range(request), reply)) {
      return;
    }
    Reply<Encoded> timed = timed("Range", request, reply);
    if (request.serializable()) {
      serveRange(request, caller, timed);
    } else {
      awaitReadIndex(caller, () -> serveRange(request, caller, timed), timed::refuse);
    }
  }

  private void awaitReadIndex(Caller caller, Runnable read, Consumer<EtcdException> refuse) {
    caller.trace().enter(RequestTrace.Phase.READ_INDEX);
    readIndex.await(
        caller.home(),
        () -> {
          caller.trace().enter(RequestTrace.Phase.APPLY);
          read.run();
        },
        refuse);
  }

  private void serveRange(Request.Range request, Caller caller, Reply<Encoded> reply) {
    KvView view = newest(request, caller, reply);
    if (view == null) {
      return;
    }
    long keys = keysAtMost(view, request);
    if (keys <= inlineKeys && ResidencyCheck.isAll(view, request)) {
      try (view) {
        read(view, request, caller, reply);
      }
    } else if (keys <= KEYS_WHOLE_MAX || !inPieces(request, reply)) {
      onWorker(view, keys, caller, reply, () -> read(view, request, caller, reply));
    } else {
      view.close();
      readInPieces(request, keys, caller, reply);
    }
  }

  /// Returns the newest view, if the caller may read what `request` asks for.
  ///
  /// Permissions are published before the keys that were written under them, and are checked after the view is taken. A
  /// caller therefore never reads data that is newer than the loss of its permission.
  ///
  /// @throws EtcdException when permission is denied
  private KvView judged(Request request, Caller caller) {
    KvView view = views.get();
    EtcdError forbidden = admission.refusal(request, caller);
    if (forbidden != null) {
      view.close();
      throw EtcdException.of(forbidden);
    }
    return view;
  }

  /// The same, but refuses `reply` and returns null on failure.
  private @Nullable KvView newest(Request request, Caller caller, Reply<Encoded> reply) {
    try {
      return judged(request, caller);
    } catch (EtcdException forbidden) {
      reply.refuse(forbidden);
      return null;
    } catch (IllegalStateException closed) {
      reply.refuse(EtcdException.of(EtcdError.STOPPED));
      return null;
    }
  }

  /// An upper bound of the keys to be read, if that is above [#inlineKeys].
  private long keysAtMost(KvView view, Request.Range request) {
    if (request.rangeEnd().isEmpty() || request.countOnly() && request.revision() <= 0) {
      return 1;
    }
    boolean cut =
        request.limit() > 0 && request.defaultOrder() && !request.filtersRevisions() && request.revision() <= 0;
    if (cut && request.limit() <= inlineKeys) {
      return request.limit();
    }
    long keys = view.count(request.keys(), 0);
    return cut ? Math.min(keys, request.limit()) : keys;
  }

  /// Closes `view` afterwards.
  private void onWorker(KvView view, long keys, Caller caller, Reply<Encoded> reply, Runnable read) {
    caller.trace().enter(RequestTrace.Phase.QUEUE);
    workers.run(
        caller,
        keys * KEY_NANOS,
        reply::isCancelled,
        () -> {
          try (view) {
            caller.trace().enter(RequestTrace.Phase.APPLY);
            read.run();
          }
        },
        why -> {
          view.close();
          reply.refuse(why);
        });
  }

  private void read(KvView view, Request.Range request, Caller caller, Reply<Encoded> reply) {
    long begun = times.now();
    try {
      Encoded answer = RangeResponses.encode(view, request, headers, WHOLE_BYTES_MAX);
      times.ranged(true, begun);
      if (answer != null) {
        complete(answer, caller, reply);
      } else if (inPieces(request, reply)) {
        readInPieces(request, KEYS_WHOLE_MAX, caller, reply);
      } else {
        long keys = keysAtMost(view, request);
        onWorker(view.retain(), keys, caller, reply, () -> readWhole(view, request, caller, reply));
      }
    } catch (EtcdException refusal) {
      times.ranged(false, begun);
      reply.refuse(refusal);
    } catch (IOException e) {
      reply.refuse(DiskFailure.refusal(e));
    }
  }

  private static boolean inPieces(Request.Range request, Reply<Encoded> reply) {
    return reply.takesPieces() && KeyScan.suits(request.options());
  }

  private void readInPieces(Request.Range request, long keys, Caller caller, Reply<Encoded> reply) {
    LargeRange range = new LargeRange(request, () -> judged(request, caller), headers, workers, caller, reply);
    largeReads.submit(caller, keys * KEY_NANOS, range);
  }

  /// Reads a large range that cannot be streamed, because the caller needs it whole or sorted. The range is measured
  /// first, and read only if it fits the memory budget. Runs on a worker.
  private void readWhole(KvView view, Request.Range request, Caller caller, Reply<Encoded> reply) {
    try {
      if (!caller.account().chargeAnswer(AnswerSize.ofWhole(view, request))) {
        throw MemoryBudget.refusal();
      }
      reply.complete(Objects.requireNonNull(RangeResponses.encode(view, request, headers, Long.MAX_VALUE)));
    } catch (EtcdException refusal) {
      reply.refuse(refusal);
    } catch (IOException e) {
      reply.refuse(DiskFailure.refusal(e));
    }
  }

  private static void complete(Encoded answer, Caller caller, Reply<Encoded> reply) {
    if (caller.account().chargeAnswer(answer.size())) {
      reply.complete(answer);
    } else {
      reply.refuse(MemoryBudget.refusal());
    }
  }

  /// Large ranges being answered in pieces; for metrics.
  public int largeReadsRunning() {
    return largeReads.running();
  }

  /// Large ranges that wait for their turn; for metrics.
  public int largeReadsWaiting() {
    return largeReads.waiting();
  }

  public void rangeStream(Request.Range request, Caller caller, StreamReply<Encoded> reply) {
    EtcdError wrong = RequestChecks.rangeStream(request);
    if (wrong != null) {
      reply.refuse(EtcdException.of(wrong));
      return;
    }
    if (!caller.account().chargeAnswer(RangeStreamer.heldBytes(config))) {
      reply.refuse(MemoryBudget.refusal());
      return;
    }
    int bytesMax = config.requests().bytesMax();
    Supplier<KvView> seen = () -> judged(request, caller);
    PacedAnswer.Workers steps = workers.forSteps(caller);
    Runnable serve =
        () -> new RangeStreamer(request, seen, headers, bytesMax, world.failpoints(), steps, times, reply).start();
    if (request.serializable()) {
      serve.run();
    } else {
      awaitReadIndex(caller, serve, reply::refuse);
    }
  }

  public void put(Request.Put request, Caller caller, Reply<Encoded> reply) {
    if (admitted(request, caller, reply) && !refused(RequestChecks.put(request), reply)) {
      prefixQuotas.admit(request, caller, reply, counted -> propose(request, caller, counted));
    }
  }

  public void deleteRange(Request.DeleteRange request, Caller caller, Reply<Encoded> reply) {
    if (!refused(RequestChecks.deleteRange(request), reply)) {
      propose(request, caller, reply);
    }
  }

  public void txn(Request.Txn request, Caller caller, Reply<Encoded> reply) {
    if (!admitted(request, caller, reply)
        || refused(RequestChecks.txn(request, config.requests().txnOperationsMax()), reply)) {
      return;
    }
    if (!request.readOnly()) {
      prefixQuotas.admit(request, caller, reply, counted -> propose(request, caller, counted));
      return;
    }
    Reply<Encoded> timed = timed("ReadonlyTxn", request, reply);
    if (request.serializable()) {
      serveTxn(request, caller, timed);
    } else {
      awaitReadIndex(caller, () -> serveTxn(request, caller, timed), timed::refuse);
    }
  }

  private void serveTxn(Request.Txn request, Caller caller, Reply<Encoded> reply) {
    KvView view = newest(request, caller, reply);
    if (view == null) {
      return;
    }
    long keys = AnswerSize.keysAtMost(view, request);
    if (keys > inlineKeys || !ResidencyCheck.isAll(view, request)) {
      onWorker(view, keys, caller, reply, () -> readTxn(view, request, caller, reply));
    } else {
      try (view) {
        readTxn(view, request, caller, reply);
      }
    }
  }

  private void readTxn(KvView view, Request.Txn request, Caller caller, Reply<Encoded> reply) {
    try {
      if (charged(view, request, caller)) {
        reply.complete(ResponseCodec.encode(KvReader.txn(view, request, times::used), headers.responder()));
      } else {
        reply.refuse(MemoryBudget.refusal());
      }
    } catch (EtcdException refusal) {
      reply.refuse(refusal);
    } catch (IOException e) {
      reply.refuse(DiskFailure.refusal(e));
    }
  }

  /// Charges the estimated size of an unchunked response.
  private static boolean charged(KvView view, Request request, Caller caller) throws IOException {
    long bytes = AnswerSize.of(view, request);
    return bytes == 0 || caller.account().chargeAnswer(bytes);
  }

  public void compact(CompactionRequest request, Caller caller, Reply<Encoded> reply) {
    Request.Compact compact = new Request.Compact(request.getRevision(), request.getPhysical());
    proposals.propose(
        caller,
        compact,
        outcome -> {
          if (compact.physical() && outcome.response() != null) {
            compaction.whenIdle(() -> headers.answer(outcome, reply), reply::refuse);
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
      public boolean takesPieces() {
        return reply.takesPieces();
      }

      @Override
      public StreamReply<Encoded> inPieces(int sizeBytes) {
        times.read(type, request, null, sizeBytes, null, begun);
        return reply.inPieces(sizeBytes);
      }

      @Override
      public boolean isCancelled() {
        return reply.isCancelled();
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

  private void propose(Request request, Caller caller, Reply<Encoded> reply) {
    if (!AnswerSize.mayBeLarge(request) || admission.refusal(request, caller) != null) {
      // the permission may have been granted in the meantime, which only the apply can tell
      proposals.propose(caller, request, outcome -> answer(outcome, caller, reply), reply);
      return;
    }
    KvView view = newest(request, caller, reply);
    if (view == null) {
      return;
    }
    long keys = AnswerSize.keysAtMost(view, request);
    if (keys > inlineKeys || !ResidencyCheck.isAll(view, request)) {
      onWorker(view, keys, caller, reply, () -> proposeCharged(view, request, caller, reply));
    } else {
      try (view) {
        proposeCharged(view, request, caller, reply);
      }
    }
  }

  /// A write that returns key values is charged before it is proposed, because it cannot be refused afterwards. The
  /// size is estimated from the current view.
  private void proposeCharged(KvView view, Request request, Caller caller, Reply<Encoded> reply) {
    try {
      if (charged(view, request, caller)) {
        proposals.propose(caller, request, outcome -> answer(outcome, caller, reply), reply);
      } else {
        reply.refuse(MemoryBudget.refusal());
      }
    } catch (EtcdException refusal) {
      reply.refuse(refusal);
    } catch (IOException e) {
      reply.refuse(DiskFailure.refusal(e));
    }
  }

  /// On the apply loop. Long reads of the response run on a worker.
  private void answer(ApplyOutcome outcome, Caller caller, Reply<Encoded> reply) {
    if (!(outcome.result() instanceof ApplyOutcome.Result.Incomplete)) {
      headers.answer(outcome, reply);
      return;
    }
    workers.run(
        caller,
        inlineKeys * KEY_NANOS,
        reply::isCancelled,
        () -> completeAndAnswer(outcome, reply),
        why -> {
          if (reply.isCancelled()) {
            outcome.discard();
            reply.refuse(why);
          } else {
            completeAndAnswer(outcome, reply); // `too many requests` would say that nothing was written
          }
        });
  }

  private void completeAndAnswer(ApplyOutcome outcome, Reply<Encoded> reply) {
    try {
      headers.answer(outcome.completed(), reply);
    } catch (IOException damage) {
      reply.refuse(Damage.refusal()); // unlike the error of a read, it leaves the outcome open
    }
  }
}
