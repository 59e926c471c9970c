package dev.kvorum.member.kv;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.read.FairWorkers;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.ChunkedResponse;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/// The responses that are being sent in chunks. Their number has no limit. Any thread.
final class LargeAnswers {
  private final FairWorkers workers;
  private final AnswerMemory answers;
  private final Set<ChunkMemory> running = ConcurrentHashMap.newKeySet();

  LargeAnswers(FairWorkers workers, AnswerMemory answers) {
    this.workers = workers;
    this.answers = answers;
  }

  /// @param statusOf gives the client's error for a failure
  void send(ChunkedResponse response, Caller caller, Reply<Encoded> reply, UnaryOperator<EtcdException> statusOf) {
    ChunkMemory chunks = new ChunkMemory(answers, caller);
    running.add(chunks);
    Runnable ended = () -> running.remove(chunks);
    new LargeAnswer(response, chunks, workers.forSteps(caller), reply, statusOf, ended).start();
  }

  int runningCount() {
    return running.size();
  }

  /// Those whose next chunk waits for memory.
  int waitingCount() {
    return (int) running.stream().filter(ChunkMemory::isWaiting).count();
  }
}
