package dev.kvorum.member.kv;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.apply.DiskFailure;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.read.FairWorkers;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes the view for a request, and chooses the thread that reads it. Short reads from memory run on the caller's
/// loop, and others on a worker. Any thread.
///
/// @param inlineKeys a read of more keys runs on a worker
record ViewReader(
    Supplier<KvView> views, Admission admission, FairWorkers workers, AnswerMemory answers, long inlineKeys) {
  /// For the estimate of a read. The time that it really takes is charged afterwards.
  static final long KEY_NANOS = 100;

  /// Answers a request, or throws its refusal.
  @FunctionalInterface
  interface Read {
    void run(KvView view) throws IOException;
  }

  /// Returns the newest view, if the caller may read what `request` asks for.
  ///
  /// Permissions are published before the keys that were written under them, and are checked after the view is taken. A
  /// caller therefore never reads data that is newer than the loss of its permission.
  ///
  /// @throws EtcdException when permission is denied, or the member has stopped
  KvView judged(Request request, Caller caller) {
    KvView view = views.get();
    EtcdError forbidden = admission.refusal(request, caller);
    if (forbidden != null) {
      view.close();
      throw EtcdException.of(forbidden);
    }
    return view;
  }

  /// The same, but refuses `reply` and returns null on failure.
  @Nullable KvView newest(Request request, Caller caller, Reply<Encoded> reply) {
    try {
      return judged(request, caller);
    } catch (EtcdException refusal) {
      reply.refuse(refusal);
      return null;
    }
  }

  /// An upper bound of the keys to be read, if that is above [#inlineKeys].
  long keysAtMost(KvView view, Request.Range request) {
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

  boolean isShort(KvView view, Request request, long keys) {
    return keys <= inlineKeys && ResidencyCheck.isAll(view, request);
  }

  /// Measures and charges a response, and then runs one of the two reads on the same view.
  ///
  /// @param chunked for a response that would take too much of the memory, and that can be sent in chunks
  void chargeAnswerThen(Request request, Caller caller, Reply<Encoded> reply, Read whole, Read chunked) {
    KvView view = newest(request, caller, reply);
    if (view == null) {
      return;
    }
    Read charged =
        seen -> {
          long bytes = AnswerSize.whole(seen, request);
          boolean mayChunk = answers.isLarge(caller, bytes) && reply.takesPieces(request instanceof Request.Txn);
          long inChunks = mayChunk ? AnswerSize.inChunks(seen, request) : bytes;
          Runnable again = () -> chargeAnswerThen(request, caller, reply, whole, chunked);
          if (answers.tryCharge(caller, Math.min(bytes, inChunks), again, reply::refuse)) {
            (inChunks < bytes ? chunked : whole).run(seen);
          }
        };
    long keys = AnswerSize.keysAtMost(view, request);
    if (isShort(view, request, keys)) {
      here(view, reply, charged);
    } else {
      onWorker(view, keys, caller, reply, charged);
    }
  }

  /// Closes `view` afterwards.
  void here(KvView view, Reply<Encoded> reply, Read read) {
    try (view) {
      read.run(view);
    } catch (EtcdException refusal) {
      reply.refuse(refusal);
    } catch (IOException e) {
      reply.refuse(DiskFailure.refusal(e));
    }
  }

  /// Closes `view` afterwards.
  void onWorker(KvView view, long keys, Caller caller, Reply<Encoded> reply, Read read) {
    caller.trace().enter(RequestTrace.Phase.QUEUE);
    workers.run(
        caller,
        keys * KEY_NANOS,
        () -> {
          caller.trace().enter(RequestTrace.Phase.APPLY);
          here(view, reply, read);
        },
        why -> {
          view.close();
          reply.refuse(why);
        });
  }
}
