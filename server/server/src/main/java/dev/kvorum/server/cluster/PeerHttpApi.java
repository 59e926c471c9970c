package dev.kvorum.server.cluster;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvorum.api.leasepb.LeaseInternalRequest;
import dev.kvorum.api.leasepb.LeaseInternalResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.peer.PeerAnswer;
import dev.kvorum.server.peer.PeerClient;
import dev.kvorum.server.peer.PeerRequest;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.membership.MemberJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/// The client side of [PeerApi], for [PeerEndpoints] or etcd.
///
/// A member's error is passed on unchanged. A timeout or a malformed response gives `UNAVAILABLE`.
public final class PeerHttpApi implements PeerApi {
  private static final int ANSWER_BYTES_MAX = 1 << 20;

  /// A lease's keys may be many.
  private static final int LEASE_BYTES_MAX = 100 << 20;

  private final PeerClient client;
  private final List<GoUrl> urls;
  private final long clusterId;
  private final long shareNanos;

  /// @param urls of the member, tried one after another; not empty
  /// @param clusterId this member's, or 0 while it has none; members of another cluster refuse hash requests
  /// @param timeoutNanos for each question, shared by the URLs
  public PeerHttpApi(PeerClient client, List<GoUrl> urls, long clusterId, long timeoutNanos) {
    this.client = client;
    this.urls = List.copyOf(urls);
    this.clusterId = clusterId;
    this.shareNanos = timeoutNanos / urls.size();
  }

  /// A request and the parser of its response.
  ///
  /// @param request builds the request for one of the member's URLs
  private record Question<A>(
      Function<GoUrl, PeerRequest> request,
      int bytesMax,
      Function<PeerAnswer, EtcdException> refusal,
      Reading<A> reading) {}

  /// Parses a response.
  @FunctionalInterface
  private interface Reading<A> {
    A read(PeerAnswer answer) throws IOException;
  }

  private <A> void ask(Question<A> question, Reply<A> reply) {
    ask(question, 0, reply);
  }

  private <A> void ask(Question<A> question, int at, Reply<A> reply) {
    client
        .ask(question.request().apply(urls.get(at)), shareNanos, question.bytesMax())
        .whenComplete(
            (answer, failure) -> {
              if (failure == null) {
                hear(question, answer, reply);
              } else if (at + 1 < urls.size()) {
                ask(question, at + 1, reply);
              } else {
                reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, String.valueOf(failure.getMessage())));
              }
            });
  }

  private static <A> void hear(Question<A> question, PeerAnswer answer, Reply<A> reply) {
    if (answer.status() != 200) {
      reply.refuse(question.refusal().apply(answer));
      return;
    }
    A said;
    try {
      said = question.reading().read(answer);
    } catch (IOException e) {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "an answer that makes no sense: " + e.getMessage()));
      return;
    }
    reply.complete(said);
  }

  @Override
  public void members(Caller caller, Reply<RemoteCluster> reply) {
    ask(
        new Question<>(
            url -> PeerRequest.get(url, PeerEndpoints.MEMBERS),
            ANSWER_BYTES_MAX,
            PeerRefusals.NONE::of,
            answer -> new RemoteCluster(clusterOf(answer), MemberJson.decodeAll(answer.text()))),
        reply);
  }

  private static long clusterOf(PeerAnswer answer) throws IOException {
    String id = answer.headers().get(PeerEndpoints.CLUSTER_ID, "");
    try {
      return MemberIds.ofHex(id);
    } catch (NumberFormatException e) {
      throw new IOException("no cluster ID: \"" + id + "\"", e);
    }
  }

  @Override
  public void versions(Caller caller, Reply<ServerVersions> reply) {
    ask(
        new Question<>(
            url -> PeerRequest.get(url, PeerEndpoints.VERSION),
            ANSWER_BYTES_MAX,
            PeerRefusals.NONE::of,
            answer -> PeerJson.readVersions(answer.text())),
        reply);
  }

  @Override
  public void isDowngrading(Caller caller, Reply<Boolean> reply) {
    ask(
        new Question<>(
            url -> PeerRequest.get(url, PeerEndpoints.DOWNGRADE),
            ANSWER_BYTES_MAX,
            PeerRefusals.DOWNGRADE::of,
            answer ->
                switch (answer.text()) {
                  case "true" -> true;
                  case "false" -> false;
                  default -> throw new IOException("neither true nor false");
                }),
        reply);
  }

  @Override
  public void renewLease(Caller caller, long id, Reply<Long> reply) {
    byte[] question = LeaseKeepAliveRequest.newBuilder().setID(id).build().toByteArray();
    ask(
        new Question<>(
            url -> PeerRequest.post(url, PeerEndpoints.LEASES, PeerEndpoints.PROTOBUF, question),
            ANSWER_BYTES_MAX,
            PeerRefusals.RENEWAL::of,
            answer -> {
              LeaseKeepAliveResponse renewed = LeaseKeepAliveResponse.parseFrom(answer.body());
              requireSame(id, renewed.getID());
              return renewed.getTTL();
            }),
        reply);
  }

  @Override
  public void leaseTimeToLive(Caller caller, long id, boolean keys, Reply<LeaseTimes> reply) {
    LeaseTimeToLiveRequest lease = LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build();
    byte[] question = LeaseInternalRequest.newBuilder().setLeaseTimeToLiveRequest(lease).build().toByteArray();
    ask(
        new Question<>(
            url -> PeerRequest.post(url, PeerEndpoints.LEASES_INTERNAL, PeerEndpoints.PROTOBUF, question),
            LEASE_BYTES_MAX,
            PeerRefusals.TIME_TO_LIVE::of,
            answer -> times(id, answer.body())),
        reply);
  }

  private static LeaseTimes times(long id, byte[] answer) throws IOException {
    LeaseTimeToLiveResponse times = LeaseInternalResponse.parseFrom(answer).getLeaseTimeToLiveResponse();
    requireSame(id, times.getID());
    List<Bytes> keys = times.getKeysList().stream().map(key -> Bytes.wrap(key.toByteArray())).toList();
    return new LeaseTimes(times.getTTL(), times.getGrantedTTL(), keys);
  }

  private static void requireSame(long asked, long answered) throws IOException {
    if (asked != answered) {
      throw new IOException("asked for lease " + asked + ", told of " + answered);
    }
  }

  @Override
  public void promoteMember(Caller caller, long id, Reply<List<ClusterMember>> reply) {
    String path = PeerEndpoints.PROMOTE + Long.toUnsignedString(id);
    Map<String, String> identity = caller.token() == null ? Map.of() : Map.of("Authorization", caller.token());
    ask(
        new Question<>(
            url -> PeerRequest.post(url, path, PeerEndpoints.JSON, new byte[0]).with(identity),
            ANSWER_BYTES_MAX,
            PeerRefusals.PROMOTION::of,
            answer -> MemberJson.decodeAll(answer.text())),
        reply);
  }

  @Override
  public void call(String method, byte[] request, Reply<byte[]> reply) {
    Question<byte[]> call =
        new Question<>(
            url -> PeerRequest.post(url, PeerEndpoints.METHODS + method, PeerEndpoints.PROTOBUF, request),
            ANSWER_BYTES_MAX,
            answer ->
                EtcdException.of(
                    answer.status() == 404 ? GrpcCode.UNIMPLEMENTED : GrpcCode.UNAVAILABLE, answer.text().strip()),
            PeerAnswer::body);
    ask(call, onNotFound(reply, notFound -> askWhoAnswers(call, reply)));
  }

  /// A proxy without a member behind it answers 404, too. So 404 counts as `UNIMPLEMENTED` only before and after an
  /// answer that no proxy gives.
  private void askWhoAnswers(Question<byte[]> call, Reply<byte[]> reply) {
    Question<Boolean> isKvorum =
        new Question<>(
            url -> PeerRequest.get(url, PeerEndpoints.MEMBERS).with(PeerEndpoints.KVORUM, "1"),
            ANSWER_BYTES_MAX,
            PeerRefusals.NONE::of,
            answer -> {
              clusterOf(answer);
              return !answer.headers().get(PeerEndpoints.KVORUM, "").isEmpty();
            });
    EtcdException notForwarded = EtcdException.of(GrpcCode.UNIMPLEMENTED, PeerMethods.NOT_FORWARDED);
    ask(
        isKvorum,
        Reply.of(
            kvorum -> ask(call, onNotFound(reply, notFound -> reply.refuse(kvorum ? notForwarded : notFound))),
            why -> reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "404 from a server that is no member"))));
  }

  private static <A> Reply<A> onNotFound(Reply<A> reply, Consumer<EtcdException> notFound) {
    return Reply.of(
        reply::complete,
        why -> {
          if (why.code() == GrpcCode.UNIMPLEMENTED) {
            notFound.accept(why);
          } else {
            reply.refuse(why);
          }
        });
  }

  @Override
  public void hashKv(Caller caller, long revision, Reply<KeyHash> reply) {
    byte[] question = PeerJson.revision(revision).getBytes(StandardCharsets.UTF_8);
    String cluster = MemberIds.toHex(clusterId);
    ask(
        new Question<>(
            url ->
                PeerRequest.get(url, PeerEndpoints.HASH)
                    .withBody(PeerEndpoints.JSON, question)
                    .with(PeerEndpoints.CLUSTER_ID, cluster),
            ANSWER_BYTES_MAX,
            PeerRefusals.HASH::of,
            answer -> PeerJson.readHash(answer.text())),
        reply);
  }
}
