package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.PutResponse;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.member.request.Protection;
import dev.kvorum.proxy.ProxiedMember.Call;
import dev.kvorum.testing.Await;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Large responses, slow readers and lost responses at the proxy.
class ForwardingTest {
  private static final int VALUE_BYTES = 500_000;

  private static void fill(ProxiedMember proxy, String prefix, int keys) {
    for (int i = 0; i < keys; i++) {
      proxy.put(prefix + i, VALUE_BYTES);
    }
  }

  private static Call<RangeRequest, RangeResponse> list(ProxiedMember proxy) {
    RangeRequest.Builder range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"));
    return proxy.call(KVGrpc.getRangeMethod()).sendLast(range.setRangeEnd(ByteString.copyFromUtf8("l")).build());
  }

  private static void assertComplete(Call<RangeRequest, RangeResponse> list, int keys) throws Exception {
    ByteString value = ByteString.copyFromUtf8("v".repeat(VALUE_BYTES));
    assertThat(list.next().getKvsList().stream().filter(kv -> kv.getValue().equals(value)).count()).isEqualTo(keys);
    assertThat(list.end().getCode()).isEqualTo(Status.Code.OK);
  }

  private static Call<PutRequest, PutResponse> put(ProxiedMember proxy, String key, int valueBytes) {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setPrevKv(true);
    return proxy.call(KVGrpc.getPutMethod()).sendLast(put.setValue(ByteString.copyFrom(new byte[valueBytes])).build());
  }

  @Test
  void withoutPressureNoProtectionActs() throws Exception {
    try (ProxiedMember proxy = new ProxiedMember()) {
      fill(proxy, "k", 6);

      assertComplete(list(proxy), 6);

      proxy.assertNoProtectionHasActed();
      assertThat(proxy.page("/proxy/metrics"))
          .contains("kvorum_protection_actions_total{protection=\"response_wait\"} 0\n");
    }
  }

  @Test
  void aResponseMayBeLargerThanTheBudget() throws Exception {
    try (ProxiedMember proxy = new ProxiedMember()) {
      fill(proxy, "k", 20);

      assertComplete(list(proxy), 20);
    }
  }

  /// Go's client repeats a read only after this code.
  @Test
  void aListWhoseMemberIsLostWithinTheResponseIsUnavailable() throws Exception {
    try (ProxiedMember proxy = new ProxiedMember()) {
      fill(proxy, "k", 20);
      Call<RangeRequest, RangeResponse> list = list(proxy);
      Await.equal(1L, () -> proxy.memory.actions(Protection.RESPONSE_WAIT));

      proxy.member().kill();
      list.readAll();

      assertThat(list.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }
  }

  @Test
  void clientsThatDoNotReadTheirListsHoldUpNobody() throws Exception {
    try (ProxiedMember proxy = new ProxiedMember()) {
      fill(proxy, "k", 6);
      List<Call<RangeRequest, RangeResponse>> unread = new ArrayList<>();
      unread.add(list(proxy));
      Await.until("the first response is held", () -> proxy.memory.usedBytes() > 6 * VALUE_BYTES);
      for (int i = 0; i < 3; i++) {
        unread.add(list(proxy));
      }
      Await.equal(3L, () -> proxy.memory.actions(Protection.RESPONSE_WAIT));

      assertThat(proxy.memory.usedBytes()).isLessThan(ProxiedMember.BUDGET_BYTES / 4 * 3);
      assertComplete(list(proxy), 6);
      assertThat(put(proxy, "small", 1).next().hasHeader()).isTrue();
      for (Call<RangeRequest, RangeResponse> late : unread) {
        assertComplete(late, 6);
      }
    }
  }

  @Test
  void listsInANamespaceTakeTurnsUnderPressure() throws Exception {
    try (ProxiedMember proxy = new ProxiedMember("--namespace=ns/")) {
      fill(proxy, "ns/k", 7);
      Call<RangeRequest, RangeResponse> first = list(proxy);
      Await.until("the first response is held", () -> proxy.memory.usedBytes() > 7 * VALUE_BYTES);
      Call<RangeRequest, RangeResponse> second = list(proxy);
      Await.equal(1L, () -> proxy.memory.actions(Protection.RESPONSE_WAIT));

      assertComplete(first, 7);
      assertComplete(second, 7);
    }
  }

  @Test
  void aListInANamespaceMayTakeTheWholeBudget() throws Exception {
    try (ProxiedMember proxy = new ProxiedMember("--namespace=ns/")) {
      int keys = ProxiedMember.BUDGET_BYTES / VALUE_BYTES;
      fill(proxy, "ns/k", keys);
      assertComplete(list(proxy), keys);

      fill(proxy, "ns/k", keys + 1);
      assertThat(list(proxy).end().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }
  }

  @Test
  void aWriteWhoseResponseIsDroppedDoesNotLookRefused() throws Exception {
    try (ProxiedMember proxy = new ProxiedMember("--max-recv-bytes=1000")) {
      fill(proxy, "k", 1);
      assertThat(list(proxy).end().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);

      Status status = put(proxy, "k0", 1).end();

      assertThat(status.getCode()).isEqualTo(Status.Code.UNKNOWN);
      assertThat(status.getDescription()).startsWith("the request may have taken effect");
      assertThat(list(proxy).next().getKvs(0).getVersion()).isEqualTo(2);
    }
  }

  @Test
  void aWriteThatIsTooLargeIsRefusedBeforeItIsSent() throws Exception {
    try (ProxiedMember proxy = new ProxiedMember("--max-send-bytes=1000")) {
      assertThat(put(proxy, "k", 1000).end().getDescription())
          .isEqualTo("trying to send message larger than max (1008 vs. 1000)");
      assertThat(list(proxy).next().getCount()).isZero();
    }
  }
}
