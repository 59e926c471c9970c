package dev.kvorum.server.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.leasepb.LeaseInternalRequest;
import dev.kvorum.api.leasepb.LeaseInternalResponse;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.http.HttpQuery;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.membership.MemberJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;

/// The server side of [PeerApi] on the peer port, compatible with etcd. [PeerHttpApi] is the client side.
public final class PeerEndpoints implements HttpHandler {
  static final String CLUSTER_ID = "X-Etcd-Cluster-Id";

  /// In a request for [#MEMBERS], it asks whether the member is Kvorum. In the response, it says so.
  static final String KVORUM = "X-Kvorum";

  static final String MEMBERS = "/members";
  static final String PROMOTE = "/members/promote/";
  static final String HASH = "/members/hashkv";
  static final String LEASES = "/leases";
  static final String LEASES_INTERNAL = "/leases/internal";
  static final String VERSION = "/version";
  static final String METHODS = "/kvorum/";
  static final String DOWNGRADE = "/downgrade/enabled";
  static final String JSON = "application/json";
  static final String PROTOBUF = "application/protobuf";

  private final PeerService member;
  private final String clusterId;

  public PeerEndpoints(PeerService member) {
    this.member = member;
    this.clusterId = MemberIds.toHex(member.clusterId());
  }

  @Override
  public void handle(HttpExchange exchange) {
    HttpQuery query = exchange.query();
    switch (query.path()) {
      case LEASES, LEASES_INTERNAL -> {
        if (query.method().equals("POST")) {
          SmallBody.read(exchange, body -> lease(exchange, body));
        } else {
          exchange.answer(HttpAnswer.error(405, "Method Not Allowed"));
        }
      }
      case MEMBERS -> get(exchange, () -> members(exchange));
      case HASH -> get(exchange, () -> hash(exchange));
      case VERSION -> get(exchange, () -> versions(exchange));
      case DOWNGRADE -> get(exchange, () -> downgrade(exchange));
      default -> {
        if (query.path().startsWith(METHODS)) {
          call(exchange, member::call);
        } else if (!query.path().startsWith(PROMOTE)) {
          exchange.answer(HttpAnswer.notFound());
        } else if (query.method().equals("POST")) {
          promote(exchange, query.path().substring(PROMOTE.length()));
        } else {
          exchange.answer(HttpAnswer.methodNotAllowed("POST"));
        }
      }
    }
  }

  /// [PeerApi#call] of a member that runs, or of one that is starting.
  @FunctionalInterface
  interface Methods {
    void call(String method, byte[] request, Reply<byte[]> reply);
  }

  static void call(HttpExchange exchange, Methods methods) {
    if (!exchange.query().method().equals("POST")) {
      exchange.answer(HttpAnswer.methodNotAllowed("POST"));
      return;
    }
    String method = exchange.query().path().substring(METHODS.length());
    Reply<byte[]> reply = answering(exchange, PeerRefusals.NONE, answer -> HttpAnswer.of(200, PROTOBUF, answer));
    SmallBody.read(exchange, body -> methods.call(method, body, reply));
  }

  private static void get(HttpExchange exchange, Runnable answer) {
    if (exchange.query().isGet()) {
      answer.run();
    } else {
      exchange.answer(HttpAnswer.methodNotAllowed("GET"));
    }
  }

  private void members(HttpExchange exchange) {
    exchange.answerWith(CLUSTER_ID, clusterId);
    if (!exchange.query().headers().get(KVORUM, "").isEmpty()) {
      exchange.answerWith(KVORUM, "1");
    }
    member.members(
        caller(exchange), answering(exchange, PeerRefusals.NONE, cluster -> membersJson(cluster.members())));
  }

  private static HttpAnswer membersJson(List<ClusterMember> members) {
    return json(MemberJson.encodeAll(members) + "\n");
  }

  private void promote(HttpExchange exchange, String text) {
    exchange.answerWith(CLUSTER_ID, clusterId);
    long id;
    try {
      id = Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      exchange.answer(HttpAnswer.error(404, "member " + text + " not found in cluster"));
      return;
    }
    member.promoteMember(
        caller(exchange), id, answering(exchange, PeerRefusals.PROMOTION, PeerEndpoints::membersJson));
  }

  private void versions(HttpExchange exchange) {
    member.versions(
        caller(exchange), answering(exchange, PeerRefusals.NONE, versions -> json(PeerJson.versions(versions))));
  }

  private void downgrade(HttpExchange exchange) {
    exchange.answerWith(CLUSTER_ID, clusterId);
    member.isDowngrading(
        caller(exchange),
        answering(
            exchange,
            PeerRefusals.DOWNGRADE,
            downgrading -> HttpAnswer.of(200, "text/plain", downgrading.toString())));
  }

  private void hash(HttpExchange exchange) {
    String asked = exchange.query().headers().get(CLUSTER_ID, "");
    if (!asked.isEmpty() && !asked.equals(clusterId)) {
      exchange.answer(PeerRefusals.HASH.answer(EtcdException.of(EtcdError.CLUSTER_ID_MISMATCH)));
      return;
    }
    SmallBody.read(
        exchange,
        body -> {
          try {
            member.hashKv(
                caller(exchange),
                PeerJson.readRevision(new String(body, StandardCharsets.UTF_8)),
                answering(exchange, PeerRefusals.HASH, hash -> json(PeerJson.hash(hash)).with(CLUSTER_ID, clusterId)));
          } catch (IOException e) {
            exchange.answer(HttpAnswer.error(400, "error unmarshalling request"));
          }
        });
  }

  private void lease(HttpExchange exchange, byte[] body) {
    try {
      if (exchange.query().path().equals(LEASES)) {
        renew(exchange, LeaseKeepAliveRequest.parseFrom(body).getID());
      } else {
        timeToLive(exchange, LeaseInternalRequest.parseFrom(body).getLeaseTimeToLiveRequest());
      }
    } catch (InvalidProtocolBufferException e) {
      exchange.answer(HttpAnswer.error(400, "error unmarshalling request"));
    }
  }

  private void renew(HttpExchange exchange, long id) {
    member.renewLease(
        caller(exchange),
        id,
        answering(
            exchange,
            PeerRefusals.RENEWAL,
            ttl -> protobuf(LeaseKeepAliveResponse.newBuilder().setID(id).setTTL(ttl).build())));
  }

  private void timeToLive(HttpExchange exchange, LeaseTimeToLiveRequest request) {
    member.leaseTimeToLive(
        caller(exchange),
        request.getID(),
        request.getKeys(),
        answering(exchange, PeerRefusals.TIME_TO_LIVE, times -> protobuf(response(request.getID(), times))));
  }

  private static LeaseInternalResponse response(long id, PeerApi.LeaseTimes times) {
    LeaseTimeToLiveResponse.Builder response =
        LeaseTimeToLiveResponse.newBuilder()
            .setHeader(ResponseHeader.getDefaultInstance())
            .setID(id)
            .setTTL(times.remainingSeconds())
            .setGrantedTTL(times.grantedSeconds());
    times.keys().forEach(key -> response.addKeys(UnsafeByteOperations.unsafeWrap(key.array())));
    return LeaseInternalResponse.newBuilder().setLeaseTimeToLiveResponse(response).build();
  }

  /// A forwarded request identifies its client only by the token.
  private static Caller caller(HttpExchange exchange) {
    HttpQuery query = exchange.query();
    return new Caller(query.headers().get("Authorization"), null, exchange.remote().toString(), query.home());
  }

  private static <A> Reply<A> answering(
      HttpExchange exchange, PeerRefusals refusals, Function<A, HttpAnswer> answer) {
    return Reply.of(said -> exchange.answer(answer.apply(said)), why -> exchange.answer(refusals.answer(why)));
  }

  private static HttpAnswer json(String text) {
    return HttpAnswer.of(200, JSON, text);
  }

  private static HttpAnswer protobuf(MessageLite message) {
    return HttpAnswer.of(200, PROTOBUF, message.toByteArray());
  }
}
