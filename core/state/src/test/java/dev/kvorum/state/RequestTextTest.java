package dev.kvorum.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Texts are those of etcd 3.7.4's own lines, but for the double spaces that some builds of it have.
class RequestTextTest {
  private static final Bytes K = Bytes.utf8("k");
  private static final RequestHeader HEADER = RequestHeader.of(8254995360222160131L);

  private static String entry(Request request) {
    return RequestText.of(HEADER, request);
  }

  @Test
  void valuesAreShownByTheirSize() {
    assertThat(entry(new Request.Put(K, Bytes.utf8("secret"), 82, true, false, false)))
        .isEqualTo("header:<ID:8254995360222160131> put:<key:\"k\" value_size:6 lease:82 prev_kv:true>");
    Request.Txn txn =
        new Request.Txn(
            List.of(
                Compare.value(K, Compare.Result.EQUAL, Bytes.utf8("secret")),
                Compare.modRevision(K, Compare.Result.GREATER, 0)),
            List.of(Request.Put.of(K, Bytes.utf8("secret")), Request.DeleteRange.of(K, Bytes.EMPTY)),
            List.of(Request.Range.of(K, Bytes.utf8("z"))));
    assertThat(RequestText.of(txn))
        .isEqualTo(
            "compare:<target:VALUE key:\"k\" value_size:6 result:GREATER target:MOD key:\"k\" mod_revision:0>"
                + " success:<request_put:<key:\"k\" value_size:6> request_delete_range:{key:\"k\"}>"
                + " failure:<request_range:{key:\"k\" range_end:\"z\"}>");
  }

  @Test
  void otherRequests() {
    assertThat(entry(Request.DeleteRange.of(K, Bytes.EMPTY)))
        .isEqualTo("header:{ID:8254995360222160131} delete_range:{key:\"k\"}");
    assertThat(entry(new Request.Compact(3, true))).endsWith(" compaction:{revision:3 physical:true}");
    assertThat(entry(new Request.LeaseGrant(100, 0x728fa28b148a2506L)))
        .endsWith(" lease_grant:<ttl:100-second id:728fa28b148a2506>");
    assertThat(entry(new Request.LeaseRevoke(0x1f))).endsWith(" lease_revoke:<id:1f>");
    assertThat(entry(new Request.Alarm(Request.Alarm.Action.GET, 0, AlarmType.NONE))).endsWith(" alarm:{}");
  }

  @Test
  void whatIsNoTextIsEscaped() {
    assertThat(RequestText.of(Request.Range.of(Bytes.utf8("\"\\\n\1é"), Bytes.wrap(new byte[] {(byte) 0xff, 'a'}))))
        .isEqualTo("key:\"\\\"\\\\\\n\\x01é\" range_end:\"\\xffa\"");
  }

  @Test
  void aPasswordIsNeverShown() {
    assertThat(entry(new AuthRequest.UserAdd("me", "secret", null, "hash"))).doesNotContain("secret", "hash");
  }

  @Test
  void longTextsAreCut() {
    List<Request.Op> many =
        IntStream.range(0, 10_000).<Request.Op>mapToObj(i -> Request.Put.of(K, Bytes.EMPTY)).toList();
    assertThat(RequestText.of(new Request.Txn(List.of(), many, many))).hasSize(16 * 1024 + 3).endsWith("...");
    assertThat(RequestText.of(Request.Put.of(Bytes.wrap(new byte[1 << 20]), Bytes.EMPTY))).hasSize(16 * 1024 + 3);
  }
}
