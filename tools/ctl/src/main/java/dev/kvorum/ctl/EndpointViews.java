package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.doctor.ExaminedMember;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.ctl.EndpointView.Listed;
import dev.kvorum.ctl.EndpointView.Read;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Asks the user's endpoints, and the members that may have left the cluster, for their [EndpointView]s. It uses only
/// etcd's API. Each round of calls ends before the next begins, which the [SplitBrainRules] rely on.
final class EndpointViews {
  /// For an advertised URL, which may be unreachable from here.
  private static final CallOptions BRIEFLY = CallOptions.within(Duration.ofSeconds(2));
  private static final byte[] LINEARIZABLE = {(byte) (Pb.MemberListRequest.LINEARIZABLE << 3), 1};

  private final Session cluster;
  private final DoctorReport report;
  private final List<String> given;
  /// The member names, by the advertised URLs that are asked.
  private final Map<String, String> advertised = new LinkedHashMap<>();

  EndpointViews(Session cluster, DoctorReport report) throws WireFormatException {
    this.cluster = cluster;
    this.report = report;
    this.given = report.endpoints().up();
    Set<Long> reached = report.reached().keySet();
    for (ExaminedMember member : report.members()) {
      // A member that has answered through its peers is still in their cluster.
      if (!reached.contains(member.id()) && (!member.isReachable() || member.answer() != null)) {
        member.clientUrls().forEach(url -> advertised.put(url, member.name()));
      }
    }
    cluster.endpoints().forEach(endpoint -> advertised.keySet().removeIf(url -> DoctorReport.isSame(url, endpoint)));
  }

  /// Empty if there is nothing to compare.
  List<EndpointView> collect() throws WireFormatException, InterruptedException {
    Map<String, Message> found =
        EndpointAnswers.ask(cluster, advertised.keySet(), EtcdExamination.STATUS, new byte[0], BRIEFLY).received();
    if (given.size() + found.size() < 2) {
      return List.of();
    }
    Map<String, Message> before = statuses(given);
    before.putAll(found);
    List<String> withLeader = new ArrayList<>();
    for (Map.Entry<String, Message> status : before.entrySet()) {
      if (status.getValue().number(Pb.StatusResponse.LEADER) != 0) {
        withLeader.add(status.getKey());
      }
    }
    Map<String, Message> lists = memberLists(withLeader);
    Map<String, Message> after = statuses(before.keySet());
    Set<Set<Listed>> distinct = new HashSet<>();
    for (Message list : lists.values()) {
      distinct.add(members(list));
    }
    Map<String, Message> repeated = distinct.size() > 1 ? memberLists(lists.keySet()) : lists;

    List<EndpointView> views = new ArrayList<>();
    for (Map.Entry<String, Message> status : after.entrySet()) {
      String endpoint = status.getKey();
      Message first = Objects.requireNonNull(before.get(endpoint));
      EndpointView view =
          new EndpointView(
              endpoint, given.contains(endpoint), EndpointAnswers.clusterId(first), EndpointAnswers.memberId(first),
              first.number(Pb.StatusResponse.RAFT_APPLIED_INDEX),
              read(lists.get(endpoint), repeated.get(endpoint), status.getValue()));
      if (view.isGiven() || view.clusterId() == report.clusterId() || hasAdvertisedName(view)) {
        views.add(view);
      }
    }
    return views;
  }

  /// An advertised URL such as `localhost:2379` can lead to an unrelated cluster.
  private boolean hasAdvertisedName(EndpointView view) {
    Read read = view.read();
    String name = advertised.get(view.endpoint());
    return read != null
        && read.members().stream().anyMatch(member -> member.id() == view.memberId() && member.name().equals(name));
  }

  /// A gRPC proxy lists itself, and a load balancer may choose another member for each call.
  private static @Nullable Read read(@Nullable Message list, @Nullable Message repeated, Message status)
      throws WireFormatException {
    if (list == null || EndpointAnswers.clusterId(list) != EndpointAnswers.clusterId(status)) {
      return null;
    }
    long commitIndex =
        Math.max(status.number(Pb.StatusResponse.RAFT_INDEX), status.number(Pb.StatusResponse.RAFT_APPLIED_INDEX));
    boolean isSameMember = EndpointAnswers.memberId(list) == EndpointAnswers.memberId(status);
    Set<Listed> members = members(list);
    return new Read(
        members, repeated != null && members.equals(members(repeated)), isSameMember ? commitIndex : Long.MAX_VALUE);
  }

  private static Set<Listed> members(Message list) throws WireFormatException {
    Set<Listed> members = new LinkedHashSet<>();
    for (Message member : list.messages(Pb.MemberListResponse.MEMBERS)) {
      Set<String> urls = Set.copyOf(member.texts(Pb.Member.CLIENT_URLS));
      members.add(new Listed(member.number(Pb.Member.ID), member.text(Pb.Member.NAME), urls));
    }
    return members;
  }

  private Map<String, Message> statuses(Collection<String> endpoints) throws InterruptedException {
    return EndpointAnswers.ask(cluster, endpoints, EtcdExamination.STATUS).received();
  }

  private Map<String, Message> memberLists(Collection<String> endpoints) throws InterruptedException {
    return EndpointAnswers.ask(cluster, endpoints, EtcdExamination.MEMBER_LIST, LINEARIZABLE, cluster.patience())
        .received();
  }
}
