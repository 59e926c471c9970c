package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Lock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;

/// `lock`: holds a lock while a command runs, or until it is interrupted.
///
/// The lock's key is attached to a lease. One request revokes the lease, which releases the lock and leaves nothing
/// behind.
final class LockCommand {
  private static final int TTL_SECONDS = 60;

  private LockCommand() {}

  static void run(Invocation call) throws ToolException, IOException {
    if (call.words().isEmpty()) {
      throw new ArgumentsException("lock takes a lock name argument and an optional command to execute");
    }
    long ttl = call.number("ttl") > 0 ? call.number("ttl") : TTL_SECONDS;
    try (Session session = Session.open(call);
        Interruption _ = Interruption.reachesThisThread()) {
      Recipe.perform(session, etcd -> hold(call, session, etcd, Duration.ofSeconds(ttl)));
    }
  }

  private static void hold(Invocation call, Session session, Etcd etcd, Duration ttl)
      throws ToolException, IOException, InterruptedException {
    Lease lease = etcd.leases().keep(ttl);
    try {
      Lock lock = etcd.lock(Recipe.name(call.words().getFirst()), lease);
      List<String> child = call.words().subList(1, call.words().size());
      if (child.isEmpty()) {
        Recipe.showKey(session, lock.key());
        awaitInterruption(lock);
      } else {
        new CommandUnderLock(etcd, lease, lock).run(child);
      }
    } finally {
      Thread.interrupted(); // clear the handled interrupt; a second one may end the clean-up
      if (lease.hold() != Lease.Hold.DOUBTFUL) { // else the cluster does not answer, and the lease is over anyway
        lease.close();
      }
    }
  }

  private static void awaitInterruption(Lock lock) throws ToolException {
    try {
      lock.lost().get();
      throw new ToolException(ExitStatus.ERROR, "session expired");
    } catch (InterruptedException wanted) {
      // this is how it ends
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }
}
