package dev.kvorum.inspect.coordination;

import dev.kvorum.api.inspectpb.Contender;
import dev.kvorum.api.inspectpb.LeaseDetails;
import dev.kvorum.api.inspectpb.LeaseDetails.Detail;
import dev.kvorum.api.inspectpb.LeaseInfo;
import dev.kvorum.api.inspectpb.LeaseQuery;
import dev.kvorum.api.inspectpb.LeasesResponse;
import dev.kvorum.api.inspectpb.LockInfo;
import dev.kvorum.api.inspectpb.LocksResponse;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.lease.LeaseClients;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Adds to a page what is not replicated: the remaining times of leases, and their clients. If a member does not
/// answer, the page goes without that member's part.
final class LeaseLookup {
  static final long UNKNOWN_SECONDS = -1;
  private static final PeerMethod<LeaseQuery, LeaseDetails> METHOD =
      new PeerMethod<>("lease-details", LeaseQuery.parser(), LeaseDetails.parser());

  private final Inspection inspection;
  private final MemberView local;

  LeaseLookup(Inspection inspection) {
    this.inspection = inspection;
    this.local = inspection.local();
    local.answer(METHOD, (query, reply) -> local.loop().execute(() -> reply.complete(ownDetails(query))));
  }

  void addRemainingTimes(LeasesResponse.Builder page, Caller caller, Reply<LeasesResponse> reply) {
    long leader = local.raft().lead();
    if (page.getLeasesCount() == 0 || local.state().membership().member(leader) == null) {
      reply.complete(page.build());
      return;
    }
    Map<Long, LeaseInfo.Builder> leases = new TreeMap<>();
    page.getLeasesBuilderList().forEach(lease -> leases.put(lease.getId(), lease));
    ask(
        leader,
        leases.keySet(),
        caller,
        details -> {
          for (Detail detail : details) {
            leases.computeIfPresent(
                detail.getId(), (id, lease) -> lease.setRemainingSeconds(detail.getRemainingSeconds()));
          }
          reply.complete(page.build());
        });
  }

  void addClients(LocksResponse.Builder page, Caller caller, Reply<LocksResponse> reply) {
    List<Contender.Builder> contenders = new ArrayList<>();
    for (LockInfo.Builder lock : page.getLocksBuilderList()) {
      contenders.add(lock.hasHolder() ? lock.getHolderBuilder() : lock.getBlockerBuilder());
      contenders.addAll(lock.getWaitersBuilderList());
    }
    ask(
        0,
        contenders.stream().map(Contender.Builder::getLease).distinct().toList(),
        caller,
        details -> {
          Map<Long, Detail> latest = new TreeMap<>();
          details.stream()
              .filter(detail -> !detail.getClient().isEmpty() || !detail.getUser().isEmpty())
              .sorted(Comparator.comparingLong(Detail::getAgeNanos))
              .forEachOrdered(detail -> latest.putIfAbsent(detail.getId(), detail));
          for (Contender.Builder contender : contenders) {
            Detail detail = latest.getOrDefault(contender.getLease(), Detail.getDefaultInstance());
            contender.setClient(detail.getClient()).setUser(detail.getUser());
          }
          reply.complete(page.build());
        });
  }

  private void ask(long memberId, Collection<Long> ids, Caller caller, Consumer<List<Detail>> then) {
    inspection.ask(
        memberId,
        METHOD,
        LeaseQuery.newBuilder().addAllIds(ids).build(),
        caller,
        answers ->
            then.accept(answers.values().values().stream().flatMap(each -> each.getDetailsList().stream()).toList()));
  }

  /// On the apply loop.
  private LeaseDetails ownDetails(LeaseQuery query) {
    LeaseDetails.Builder details = LeaseDetails.newBuilder();
    long now = local.world().clock().nanos();
    for (long id : query.getIdsList()) {
      Long nanos = local.clients().leaseRemainingNanos(id);
      long seconds = nanos == null ? UNKNOWN_SECONDS : Math.max(0, TimeUnit.NANOSECONDS.toSeconds(nanos));
      Detail.Builder detail = Detail.newBuilder().setId(id).setRemainingSeconds(seconds);
      LeaseClients.Client client = local.clients().leaseClient(id);
      if (client != null) {
        detail.setClient(client.address()).setUser(AnswerLimits.user(client.user()));
        detail.setAgeNanos(now - client.timeNanos());
      }
      details.addDetails(detail);
    }
    return details.build();
  }
}
