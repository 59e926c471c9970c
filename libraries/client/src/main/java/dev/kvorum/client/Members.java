package dev.kvorum.client;

import dev.kvorum.api.PeerUrlSyntax;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.Request.Effect;
import java.util.ArrayList;
import java.util.List;

/// Who belongs to the cluster.
public final class Members {
  private final Requests requests;

  Members(Requests requests) {
    this.requests = requests;
  }

  public List<Member> list() {
    ProtoWriter out = new ProtoWriter(8);
    out.flag(1, true);
    return requests.await(
        Request.of(Effect.READ, "etcdserverpb.Cluster/MemberList", out.toByteArray(), in -> Answer.read(in).members));
  }

  /// Adds a voter, which is to be started with the cluster as it is then.
  ///
  /// @return the new one
  public Member add(List<String> peerUrls) {
    return add(peerUrls, false);
  }

  /// Adds one without a vote, to be promoted once it has caught up.
  public Member addLearner(List<String> peerUrls) {
    return add(peerUrls, true);
  }

  private Member add(List<String> peerUrls, boolean isLearner) {
    ProtoWriter out = new ProtoWriter(64);
    peerUrls.forEach(url -> out.text(1, url));
    out.flag(2, isLearner);
    return requests.await(
        Request.of(Effect.ONCE, "etcdserverpb.Cluster/MemberAdd", out.toByteArray(), in -> Answer.read(in).member()));
  }

  /// @return those that are left
  public List<Member> remove(long id) {
    return change("MemberRemove", Leases.idAlone(id));
  }

  /// Gives a member other URLs for its peers.
  ///
  /// @throws IllegalArgumentException for none, or a wrong one: etcd would take it, and its other members crash
  public List<Member> update(long id, List<String> peerUrls) {
    if (!PeerUrlSyntax.areValid(peerUrls)) {
      throw new IllegalArgumentException("invalid peer URLs: " + peerUrls);
    }
    ProtoWriter out = new ProtoWriter(64);
    out.number(1, id);
    peerUrls.forEach(url -> out.text(2, url));
    return change("MemberUpdate", out.toByteArray());
  }

  /// Gives a learner its vote.
  public List<Member> promote(long id) {
    return change("MemberPromote", Leases.idAlone(id));
  }

  private List<Member> change(String method, byte[] message) {
    return requests.await(
        Request.of(Effect.ONCE, "etcdserverpb.Cluster/" + method, message, in -> Answer.read(in).members));
  }

  /// All answers of the service: the member in question, if there is one, comes before the list.
  private static final class Answer {
    private final List<Member> first = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();

    /// An addition has its member in field 2 and the list in 3; the others have the list in 2.
    static Answer read(ProtoReader in) throws WireFormatException {
      Answer answer = new Answer();
      for (int field = in.next(); field != 0; field = in.next()) {
        if (field != 2 && field != 3) {
          in.skip();
          continue;
        }
        int outer = in.enter();
        (field == 2 ? answer.first : answer.members).add(member(in));
        in.leave(outer);
      }
      if (answer.members.isEmpty()) {
        answer.members.addAll(answer.first);
      }
      return answer;
    }

    private Member member() throws WireFormatException {
      if (first.isEmpty()) {
        throw new WireFormatException("a member was added, and is not told");
      }
      return first.get(0);
    }

    private static Member member(ProtoReader in) throws WireFormatException {
      long id = 0;
      String name = "";
      List<String> peerUrls = new ArrayList<>();
      List<String> clientUrls = new ArrayList<>();
      boolean isLearner = false;
      for (int field = in.next(); field != 0; field = in.next()) {
        switch (field) {
          case 1 -> id = in.number();
          case 2 -> name = in.text();
          case 3 -> peerUrls.add(in.text());
          case 4 -> clientUrls.add(in.text());
          case 5 -> isLearner = in.flag();
          default -> in.skip();
        }
      }
      return new Member(id, name, peerUrls, clientUrls, isLearner);
    }
  }
}
