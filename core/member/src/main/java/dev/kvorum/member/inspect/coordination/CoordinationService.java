package dev.kvorum.member.inspect.coordination;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.inspectpb.LeasesRequest;
import dev.kvorum.api.inspectpb.LocksRequest;
import dev.kvorum.api.inspectpb.WatchersRequest;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.inspect.Inspection;
import dev.kvorum.member.lease.LeaseKeeper;
import dev.kvorum.member.lease.LeaseService;
import dev.kvorum.member.watch.WatchHub;

/// Serves `inspectpb.Coordination`.
public final class CoordinationService {
  public CoordinationService(Inspection inspection, WatchHub watches, LeaseService leases, LeaseKeeper keeper) {}

  public void watchers(WatchersRequest request, Caller caller, Reply<Encoded> reply) {
    reply.refuse(EtcdException.unknownService("inspectpb.Coordination"));
  }

  public void leases(LeasesRequest request, Caller caller, Reply<Encoded> reply) {
    reply.refuse(EtcdException.unknownService("inspectpb.Coordination"));
  }

  public void locks(LocksRequest request, Caller caller, Reply<Encoded> reply) {
    reply.refuse(EtcdException.unknownService("inspectpb.Coordination"));
  }
}
