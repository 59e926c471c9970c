package dev.kvorum.member.cluster;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.MemberPromoteRequest;
import dev.kvorum.api.etcdserverpb.MemberPromoteResponse;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.request.Reply;

/// Asks the leader whether a learner may be promoted. The call changes nothing, so it needs no user.
///
/// The leader authenticates a forwarded promotion by its token, which the user of a client certificate lacks. The
/// member that has verified the certificate therefore proposes the promotion itself, as it does an addition.
final class PromotionCheck {
  /// An empty response means yes.
  static final PeerMethod<MemberPromoteRequest, MemberPromoteResponse> METHOD =
      new PeerMethod<>("check-promotion", MemberPromoteRequest.parser(), MemberPromoteResponse.parser());

  /// The leader runs etcd or an older Kvorum.
  static final EtcdException NOT_SERVED =
      EtcdException.of(
          GrpcCode.FAILED_PRECONDITION,
          "etcdserver: cannot forward the promotion of a certificate user; send the request to the leader");

  private PromotionCheck() {}

  static PeerQuestion<MemberPromoteResponse> question(MemberPromoteRequest request) {
    return (peer, reply) ->
        METHOD.question(request).ask(peer, Reply.of(reply::complete, why -> reply.refuse(recognized(why))));
  }

  /// Only the text of a refusal arrives.
  private static EtcdException recognized(EtcdException why) {
    if (PeerMethods.isNotServed(why) && !why.text().equals(PeerMethods.STARTING)) {
      return NOT_SERVED;
    }
    if (why.text().equals(ReadReplicas.NOT_PROMOTED.text())) {
      return ReadReplicas.NOT_PROMOTED;
    }
    EtcdError known = EtcdError.typedByMessage(why.text());
    return known == null ? why : EtcdException.of(known);
  }
}
