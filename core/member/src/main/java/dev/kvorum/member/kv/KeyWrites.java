package dev.kvorum.member.kv;

import dev.kvorum.api.Encoded;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.host.Damage;
import dev.kvorum.member.read.FairWorkers;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.ChunkedResponse;
import dev.kvorum.state.request.Request;
import java.io.IOException;

/// Proposes a put, a deletion or a transaction, and answers it. Any thread.
record KeyWrites(
    Proposals proposals, Admission admission, ViewReader reader, FairWorkers workers, LargeAnswers largeAnswers,
    Headers headers) {
  /// For the estimate of the long reads in a response.
  private static final long LATE_READ_NANOS = 2_000 * ViewReader.KEY_NANOS;

  /// A write that returns key values is charged before it is proposed, because it cannot be refused afterwards.
  void propose(Request request, Caller caller, Reply<Encoded> reply) {
    if (!AnswerSize.mayBeLarge(request) || admission.refusal(request, caller) != null) {
      // the permission may have been granted in the meantime, which only the apply can tell
      proposeNow(request, caller, reply);
    } else {
      reader.chargeAnswerThen(
          request,
          caller,
          reply,
          view -> proposeNow(request, caller, reply),
          view -> proposals.propose(caller, request, outcome -> answerInChunks(outcome, caller, reply), reply));
    }
  }

  private void proposeNow(Request request, Caller caller, Reply<Encoded> reply) {
    proposals.propose(caller, request, outcome -> answer(outcome, caller, reply), reply);
  }

  /// On the apply loop. Long reads of the response run on a worker.
  private void answer(ApplyOutcome outcome, Caller caller, Reply<Encoded> reply) {
    if (!(outcome.result() instanceof ApplyOutcome.Result.Incomplete)) {
      headers.answer(outcome, reply);
      return;
    }
    workers.run(
        caller,
        LATE_READ_NANOS,
        () -> completeAndAnswer(outcome, reply),
        why -> {
          if (caller.hasEnded()) {
            headers.answer(outcome.withoutLateReads(), reply); // for the audit log, which must show the write
          } else {
            completeAndAnswer(outcome, reply); // `too many requests` would say that nothing was written
          }
        });
  }

  /// A failure must not look like a refusal, because the write has taken effect.
  private void answerInChunks(ApplyOutcome outcome, Caller caller, Reply<Encoded> reply) {
    if (!(outcome.result() instanceof ApplyOutcome.Result.Incomplete begun)) {
      headers.answer(outcome, reply);
      return;
    }
    ChunkedResponse response = new ChunkedResponse(begun, headers.responder(), null);
    largeAnswers.send(response, caller, reply, why -> Reply.APPLIED);
  }

  private void completeAndAnswer(ApplyOutcome outcome, Reply<Encoded> reply) {
    try {
      headers.answer(outcome.completed(), reply);
    } catch (IOException damage) {
      reply.refuse(Damage.refusal()); // unlike the error of a read, it leaves the outcome open
    }
  }
}
