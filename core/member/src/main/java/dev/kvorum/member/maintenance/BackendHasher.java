package dev.kvorum.member.maintenance;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.apply.DiskFailure;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.backend.BackendSnapshot;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Hashes a snapshot of the whole database on a worker, so that the backend loop goes on committing.
final class BackendHasher {
  private BackendHasher() {}

  /// Closes `snapshot` before it answers.
  static void start(BackendSnapshot snapshot, Executor workers, Reply<Integer> reply) {
    try {
      workers.execute(() -> hash(snapshot, reply));
    } catch (RejectedExecutionException full) {
      try {
        snapshot.close();
        reply.refuse(EtcdException.of(EtcdError.TOO_MANY_REQUESTS));
      } catch (IOException e) {
        reply.refuse(DiskFailure.refusal(e));
      }
    }
  }

  private static void hash(BackendSnapshot snapshot, Reply<Integer> reply) {
    int hash;
    try (snapshot) {
      hash = snapshot.hash();
    } catch (IOException e) {
      reply.refuse(DiskFailure.refusal(e));
      return;
    }
    reply.complete(hash);
  }
}
