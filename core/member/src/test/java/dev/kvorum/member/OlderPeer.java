package dev.kvorum.member;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StatusQuery;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerMonitor;
import dev.kvorum.member.request.Reply;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/// Makes a member answer its peers as another program does.
enum OlderPeer {
  ETCD,
  /// Its status is bare, and it has few methods.
  WITHOUT_REPORTS,
  /// It makes reports, but announces nothing.
  WITHOUT_ANNOUNCEMENTS;

  /// For [TestNetwork#interceptor].
  PeerApi imitate(PeerApi member) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (method.getName().equals("call")) {
            @SuppressWarnings("unchecked")
            Reply<byte[]> reply = (Reply<byte[]>) arguments[2];
            call(member, (String) arguments[0], (byte[]) arguments[1], reply);
          } else {
            method.invoke(member, arguments);
          }
          return null;
        };
    return (PeerApi) Proxy.newProxyInstance(PeerApi.class.getClassLoader(), new Class<?>[] {PeerApi.class}, handler);
  }

  private void call(PeerApi member, String method, byte[] request, Reply<byte[]> reply) {
    if (this == ETCD) {
      reply.refuse(EtcdException.of(GrpcCode.UNIMPLEMENTED, "404 page not found"));
    } else if (method.equals(PeerMonitor.STATUS.name())) {
      PeerMonitor.STATUS
          .question(StatusQuery.getDefaultInstance())
          .ask(member, Reply.of(status -> reply.complete(bare(status).toByteArray()), reply::refuse));
    } else if (this == WITHOUT_REPORTS) {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "any text"));
    } else {
      member.call(method, request, reply);
    }
  }

  private MemberStatus bare(MemberStatus status) {
    MemberStatus.Builder bare = status.toBuilder().clearMethods().clearReport();
    return (this == WITHOUT_REPORTS ? bare.clearLearnersMax() : bare.setLearnersMax(1)).build();
  }
}
