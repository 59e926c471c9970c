package dev.kvorum.client;

import dev.kvorum.api.Pb;
import dev.kvorum.api.PeerUrlSyntax;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.Request.Effect;
import java.util.ArrayList;
import java.util.List;

/// Lists and changes the cluster's members.
public final class Members {
  private final Requests requests;

  Members(Requests requests) {
    this.requests = requests;
  }

  public List<Member> list() {
    ProtoWriter out = new ProtoWriter(8);
    out.flag(Pb.MemberListRequest.LINEARIZABLE, true);
    return requests.await(
        Request.of(Effect.READ, "etcdserverpb.Cluster/MemberList", out.toByteArray(), Members::members));
  }

  /// Adds a voting member. Start it afterwards with an `--initial-cluster` that lists all members, including itself.
  ///
  /// @return the new member
  public Member add(List<String> peerUrls) {
    return add(peerUrls, false);
  }

  /// Adds a learner, which is a member that does not vote. Call [#promote] once it has caught up with the leader.
  public Member addLearner(List<String> peerUrls) {
    return add(peerUrls, true);
  }

  private Member add(List<String> peerUrls, boolean isLearner) {
    ProtoWriter out = new ProtoWriter(64);
    peerUrls.forEach(url -> out.text(Pb.MemberAddRequest.PEER_URLS, url));
    out.flag(Pb.MemberAddRequest.IS_LEARNER, isLearner);
    return requests.await(
        Request.of(Effect.ONCE, "etcdserverpb.Cluster/MemberAdd", out.toByteArray(), Members::added));
  }

  /// @return the remaining members
  public List<Member> remove(long id) {
    return change("MemberRemove", Request.withNumber(Pb.MemberRemoveRequest.ID, id));
  }

  /// Replaces the peer URLs of a member.
  ///
  /// @throws IllegalArgumentException if the list is empty or a URL is invalid. etcd would accept such a list, and its
  ///     other members would crash.
  public List<Member> update(long id, List<String> peerUrls) {
    if (!PeerUrlSyntax.areValid(peerUrls)) {
      throw new IllegalArgumentException("invalid peer URLs: " + peerUrls);
    }
    ProtoWriter out = new ProtoWriter(64);
    out.number(Pb.MemberUpdateRequest.ID, id);
    peerUrls.forEach(url -> out.text(Pb.MemberUpdateRequest.PEER_URLS, url));
    return change("MemberUpdate", out.toByteArray());
  }

  /// Promotes a learner to a voting member.
  public List<Member> promote(long id) {
    return change("MemberPromote", Request.withNumber(Pb.MemberPromoteRequest.ID, id));
  }

  private List<Member> change(String method, byte[] message) {
    return requests.await(Request.of(Effect.ONCE, "etcdserverpb.Cluster/" + method, message, Members::members));
  }

  /// The responses to a removal, an update and a promotion have the same fields as the list.
  private static List<Member> members(ProtoReader in) throws WireFormatException {
    List<Member> members = new ArrayList<>();
    while (in.find(Pb.MemberListResponse.MEMBERS)) {
      members.add(member(in.message()));
    }
    return members;
  }

  private static Member added(ProtoReader in) throws WireFormatException {
    if (!in.find(Pb.MemberAddResponse.MEMBER)) {
      throw new WireFormatException("a member was added, and is not told");
    }
    return member(in.message());
  }

  private static Member member(ProtoReader in) throws WireFormatException {
    long id = 0;
    String name = "";
    List<String> peerUrls = new ArrayList<>();
    List<String> clientUrls = new ArrayList<>();
    boolean isLearner = false;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.Member.ID -> id = in.number();
        case Pb.Member.NAME -> name = in.text();
        case Pb.Member.PEER_URLS -> peerUrls.add(in.text());
        case Pb.Member.CLIENT_URLS -> clientUrls.add(in.text());
        case Pb.Member.IS_LEARNER -> isLearner = in.flag();
        default -> in.skip();
      }
    }
    return new Member(id, name, peerUrls, clientUrls, isLearner);
  }
}
