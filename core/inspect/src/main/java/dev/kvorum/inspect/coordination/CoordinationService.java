package dev.kvorum.inspect.coordination;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.inspectpb.LeasesRequest;
import dev.kvorum.api.inspectpb.LocksRequest;
import dev.kvorum.api.inspectpb.LocksResponse;
import dev.kvorum.api.inspectpb.WatchersRequest;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.lease.LeasesView;
import java.io.IOException;
import java.util.function.Consumer;

/// Lists watchers, leases and locks. The apply loop only takes a view of the leases, which a worker reads. Any thread.
public final class CoordinationService {
  private final Inspection inspection;
  private final AppliedState state;
  private final WatcherList watchers;
  private final LeaseLookup lookup;

  @FunctionalInterface
  private interface PageReader<P> {
    /// @param leasesRevision at which `leases` was taken; `view` is at least as new
    P read(KvView view, LeasesView leases, long leasesRevision) throws IOException;
  }

  public CoordinationService(Inspection inspection) {
    this.inspection = inspection;
    this.state = inspection.local().state();
    this.watchers = new WatcherList(inspection);
    this.lookup = new LeaseLookup(inspection);
  }

  public void watchers(WatchersRequest request, Caller caller, Reply<Encoded> reply) {
    watchers.list(request, caller, Inspection.toClient(caller, reply));
  }

  public void leases(LeasesRequest request, Caller caller, Reply<Encoded> reply) {
    read(
        caller,
        (view, leases, revision) ->
            new LeasePage(leases, state.rights(), caller.login(), Inspection.pageSize(request.getLimit()))
                .read(request)
                .setHeader(inspection.header(view).toBuilder().setRevision(revision)),
        page -> lookup.addRemainingTimes(page, caller, Inspection.toClient(caller, reply)),
        reply);
  }

  public void locks(LocksRequest request, Caller caller, Reply<Encoded> reply) {
    Reply<LocksResponse> client = Inspection.toClient(caller, reply);
    read(
        caller,
        (view, leases, revision) ->
            new LockPage(new LockKeys(view, leases, revision), request, LockPage.STEPS_MAX)
                .read(range -> inspection.readable(caller, range))
                .setHeader(inspection.header(view)),
        page -> {
          if (page.getLocksCount() > 0 && inspection.rightsOf(caller).ruling() == null) {
            lookup.addClients(page, caller, client);
          } else {
            client.complete(page.build());
          }
        },
        reply);
  }

  private <P> void read(Caller caller, PageReader<P> reader, Consumer<P> then, Reply<?> reply) {
    Reply<P> page = Reply.of(then, reply::refuse);
    inspection.local().clients().leases(
        (leases, revision) -> inspection.read(caller, page, view -> reader.read(view, leases, revision)),
        reply::refuse);
  }
}
