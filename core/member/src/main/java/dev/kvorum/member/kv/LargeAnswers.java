package dev.kvorum.member.kv;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.read.FairWorkers;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.ChunkedResponse;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/// The responses that are being sent in chunks. Their number has no limit. Any thread.
final class LargeAnswers {
  private final FairWorkers workers;
  private final AnswerMemory answers;
  private final Map<ChunkMemory, LargeAnswer> running = new ConcurrentHashMap<>();

  LargeAnswers(FairWorkers workers, AnswerMemory answers) {
    this.workers = workers;
    this.answers = answers;
  }

  /// @param statusOf gives the client's error for a failure
  void send(ChunkedResponse response, Caller caller, Reply<Encoded> reply, UnaryOperator<EtcdException> statusOf) {
    ChunkMemory chunks = new ChunkMemory(answers, caller);
    Runnable ended = () -> running.remove(chunks);
    LargeAnswer answer = new LargeAnswer(response, chunks, workers.forSteps(caller), reply, statusOf, ended);
    running.put(chunks, answer);
    answer.start();
  }

  void renewViews() {
    running.values().forEach(LargeAnswer::renewView);
  }

  int runningCount() {
    return running.size();
  }

  /// Those whose next chunk waits for memory.
  int waitingCount() {
    return (int) running.keySet().stream().filter(ChunkMemory::isWaiting).count();
  }
}
