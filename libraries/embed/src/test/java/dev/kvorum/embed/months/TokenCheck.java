package dev.kvorum.embed.months;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.AuthenticateResponse;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.embed.member.ShiftedMember;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/// Checks tokens just before and at their end. A simple token ends by the monotonic clock, counted from its last use. A
/// JWT ends by the member's wall clock, as in etcd.
record TokenCheck(Cluster cluster) {
  private static final Duration ALMOST_TTL = Cluster.TOKEN_TTL.minusMillis(1);

  void issueSimpleToken() throws Exception {
    String token = logIn(cluster.members().getFirst());
    Duration issued = cluster.agenda().now();
    cluster.agenda().after(ALMOST_TTL, () -> useSimpleToken(token, issued));
  }

  private void useSimpleToken(String token, Duration lastUse) throws Exception {
    Duration now = cluster.agenda().now();
    boolean isValid = now.compareTo(lastUse.plus(Cluster.TOKEN_TTL)) < 0;
    assertThat(isAccepted(cluster.members().getFirst(), token)).as("last used at %s", lastUse).isEqualTo(isValid);
    if (isValid) {
      cluster.agenda().after(Cluster.TOKEN_TTL, () -> useSimpleToken(token, now));
    }
  }

  void issueJwt() throws Exception {
    ShiftedMember member = cluster.members().get(1);
    String token = logIn(member);
    useJwt(member, token, member.wallMillis() / 1_000 * 1_000 + Cluster.TOKEN_TTL.toMillis());
  }

  private void useJwt(ShiftedMember member, String token, long endMillis) throws Exception {
    long leftMillis = endMillis - member.wallMillis();
    assertThat(isAccepted(member, token)).as("a JWT with %d ms left", leftMillis).isEqualTo(leftMillis > 0);
    if (leftMillis > 0) {
      cluster.agenda().after(Duration.ofMillis(Math.max(1, leftMillis - 1)), () -> useJwt(member, token, endMillis));
    }
  }

  /// Tokens that nobody uses. [GrowthCheck] fails unless the members forget them.
  void issueMany(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      for (ShiftedMember member : cluster.lasting()) {
        logIn(member);
      }
      cluster.agenda().pass(Duration.ofSeconds(1)); // the JWTs of one second are equal
    }
  }

  private String logIn(ShiftedMember member) throws Exception {
    var request = AuthenticateRequest.newBuilder().setName("app").setPassword(Cluster.PASSWORD).build();
    var answer = cluster.calls(member).ask("etcdserverpb.Auth/Authenticate", request.toByteArray(), CallOptions.NONE);
    return AuthenticateResponse.parseFrom(cluster.clients().await(answer)).getToken();
  }

  private boolean isAccepted(ShiftedMember member, String token) throws Exception {
    byte[] request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("/")).build().toByteArray();
    CallOptions options = new CallOptions(null, Map.of("token", token));
    try {
      cluster.clients().await(cluster.calls(member).ask("etcdserverpb.KV/Range", request, options));
      return true;
    } catch (ExecutionException e) {
      assertThat(e).hasMessageContaining(EtcdError.INVALID_AUTH_TOKEN.message());
      return false;
    }
  }
}
