package dev.kvorum.member.maintenance;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Clock;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.apply.DiskFailure;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.keys.KvHash;
import dev.kvorum.state.keys.KvView;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// Hashes this member's keys for comparisons between members. It reads all history, so it runs on a worker. Any thread.
public final class KeyHasher {
  /// The hash at a compaction's revision changes when that compaction ends. etcd's small compactions end before the
  /// next request arrives, so members agree only if each waits for the end.
  @FunctionalInterface
  public interface Compactions {
    void afterCompactionAt(long revision, Runnable task, Consumer<EtcdException> refused);
  }

  private final AppliedState state;
  private final Compactions compactions;
  private final Executor workers;
  private final Clock clock;
  private final Meters meters;

  public KeyHasher(AppliedState state, Compactions compactions, World world, Meters meters) {
    this.compactions = compactions;
    this.state = state;
    this.workers = world.loops().workers();
    this.clock = world.clock();
    this.meters = meters;
  }

  /// @param revision 0 for the newest
  public void hash(long revision, Reply<KeyHash> reply) {
    compactions.afterCompactionAt(revision, () -> hashOnWorker(revision, reply), reply::refuse);
  }

  private void hashOnWorker(long revision, Reply<KeyHash> reply) {
    try {
      workers.execute(() -> hashNow(revision, reply));
    } catch (RejectedExecutionException full) {
      reply.refuse(EtcdException.of(EtcdError.TOO_MANY_REQUESTS));
    }
  }

  private void hashNow(long revision, Reply<KeyHash> reply) {
    long begun = clock.nanos();
    try (KvView view = state.view()) {
      KvHash hash = view.hashByRevision(revision);
      meters.keysHashed(clock.nanos() - begun);
      reply.complete(new KeyHash(view.currentRevision(), hash.hash(), hash.compactRevision(), hash.revision()));
    } catch (EtcdException refusal) {
      reply.refuse(refusal);
    } catch (IOException e) {
      reply.refuse(DiskFailure.refusal(e));
    }
  }
}
