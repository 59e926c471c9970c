package dev.kvorum.member;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.lease.LeaseClients;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.member.watch.WatcherScan;
import dev.kvorum.state.auth.PermissionCheck;
import dev.kvorum.state.lease.LeasesView;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The part of a [MemberView] about clients: their rights, watchers and leases. Any thread, unless a method says
/// otherwise.
public final class ClientView {
  private final Replica replica;
  private final Admission admission;

  ClientView(Replica replica, Admission admission) {
    this.replica = replica;
    this.admission = admission;
  }

  public ResponseHeader header(long revision) {
    return replica.headers.at(revision);
  }

  public Fairness fairness() {
    return replica.fairness;
  }

  public PermissionCheck rightsOf(Caller caller) {
    return admission.judge(caller);
  }

  /// See [WatchHub#list].
  public void watchers(Bytes prefix, int limit, Consumer<WatcherScan.Result> then) {
    replica.watchHub.list(prefix, limit, then);
  }

  /// @param then gets the leases and the revision at which they were taken, once the keys of that revision are readable
  public void leases(ObjLongConsumer<LeasesView> then, Consumer<EtcdException> refused) {
    replica.applyLoop.whenSettled(
        (index, term) -> {
          LeasesView leases = replica.machine.leases().view();
          long revision = replica.machine.keys().currentRevision();
          Runnable answer = () -> then.accept(leases, revision);
          replica.applyLoop.whenApplied(index, new WaitingTask(Caller.LOCAL, answer, refused));
        });
  }

  /// Null unless this member leads and has the lease. On the apply loop.
  public @Nullable Long leaseRemainingNanos(long id) {
    return replica.leaseKeeper.remainingNanos(id);
  }

  /// The client that last granted or renewed the lease through this member, or null. On the apply loop.
  public LeaseClients.@Nullable Client leaseClient(long id) {
    return replica.leaseKeeper.clients().get(id);
  }
}
