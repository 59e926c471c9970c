package dev.kvorum.sim.net;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.healing.join.StartupLinks;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.sim.world.Promise;
import dev.kvorum.sim.world.SimClock;
import dev.kvorum.state.membership.ClusterMember;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The links of a process whose member has no identity yet.
record SimStartupLinks(SimNetwork network, SimLinks links, SimClock clock) implements StartupLinks {
  @Override
  public void serve(PeerMethods methods) {
    links.listen(new StartingMember(methods));
  }

  @Override
  public <A> void ask(List<String> peerUrls, PeerQuestion<A> question, long timeoutNanos, Reply<A> reply) {
    links.askAt(network.addressOf(peerUrls), question, timeoutNanos, reply);
  }

  @Override
  public long unfinishedHandshakes() {
    return 0;
  }

  @Override
  public void await(CompletableFuture<?> done, long timeoutNanos) {
    Promise<Boolean> promise = new Promise<>(network.scheduler());
    done.whenComplete((result, failure) -> promise.keep(true));
    promise.await(clock.simulated(timeoutNanos));
  }

  /// Refuses all of etcd's calls.
  private record StartingMember(PeerMethods methods) implements PeerApi {
    @Override
    public void call(String method, byte[] request, Reply<byte[]> reply) {
      methods.call(method, request, reply);
    }

    @Override
    public void members(Caller caller, Reply<RemoteCluster> reply) {
      refuse(reply);
    }

    @Override
    public void versions(Caller caller, Reply<PeerApi.ServerVersions> reply) {
      refuse(reply);
    }

    @Override
    public void isDowngrading(Caller caller, Reply<Boolean> reply) {
      refuse(reply);
    }

    @Override
    public void renewLease(Caller caller, long id, Reply<Long> reply) {
      refuse(reply);
    }

    @Override
    public void leaseTimeToLive(Caller caller, long id, boolean keys, Reply<PeerApi.LeaseTimes> reply) {
      refuse(reply);
    }

    @Override
    public void promoteMember(Caller caller, long id, Reply<List<ClusterMember>> reply) {
      refuse(reply);
    }

    @Override
    public void hashKv(Caller caller, long revision, Reply<PeerApi.KeyHash> reply) {
      refuse(reply);
    }

    private static void refuse(Reply<?> reply) {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "the member is starting"));
    }
  }
}
