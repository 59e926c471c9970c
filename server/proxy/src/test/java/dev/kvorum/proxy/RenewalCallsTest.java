package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EncodedFields;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.member.request.Reply;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The test plays the member.
class RenewalCallsTest {
  private final List<MemberCall> started = new ArrayList<>();
  private final List<String> replies = new ArrayList<>();
  private final List<Long> gone = new ArrayList<>();
  private final List<Runnable> paused = new ArrayList<>();
  private final RenewalCalls calls = new RenewalCalls(MemberCall::new, Runnable::run, paused::add);

  private final class MemberCall extends ClientCall<byte[], byte[]> {
    private final List<Long> leases = new ArrayList<>();
    private @Nullable Listener<byte[]> listener;

    @Override
    public void start(Listener<byte[]> listener, Metadata headers) {
      this.listener = listener;
      started.add(this);
    }

    @Override
    public void sendMessage(byte[] request) {
      leases.add(EncodedFields.number(Encoded.wrap(request), LeaseKeepAliveRequest.ID_FIELD_NUMBER));
    }

    @Override
    public void request(int count) {}

    @Override
    public void halfClose() {}

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
      end(Status.CANCELLED);
    }

    void end(Status status, long... answered) {
      for (long id : answered) {
        Objects.requireNonNull(listener).onMessage(LeaseKeepAliveResponse.newBuilder().setID(id).build().toByteArray());
      }
      Objects.requireNonNull(listener).onClose(status, new Metadata());
    }
  }

  private void renew(String token, long... leases) {
    for (long id : leases) {
      Reply<Encoded> reply = Reply.of(_ -> replies.add(id + " renewed"), why -> replies.add(id + " " + why.code()));
      RenewalCalls.Renewal renewal = new RenewalCalls.Renewal(new ClientMetadata(token, false), id);
      calls.add(renewal, new RenewalCalls.Waiter(new Metadata(), reply, () -> gone.contains(id)));
    }
  }

  /// The first call renews the lease 100.
  private void useAllCalls() {
    renew("a", LongStream.range(100, 100 + RenewalCalls.CALLS_MAX).toArray());
    assertThat(started).hasSize(RenewalCalls.CALLS_MAX);
  }

  @Test
  void renewalsThatWaitedShareACall() {
    useAllCalls();
    renew("a", 1, 2, 3, 4, 5, 6, 7, 8, 9, 1);
    started.getFirst().end(Status.OK, 100);
    assertThat(started.getLast().leases).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L);

    started.getLast().end(Status.OK, 1, 2, 3, 4, 5, 6, 7, 8);
    assertThat(replies).hasSize(10).startsWith("100 renewed", "1 renewed", "1 renewed", "2 renewed");
    assertThat(started.getLast().leases).containsExactly(9L);
  }

  @Test
  void clientsWithDifferentTokensShareNoCall() {
    useAllCalls();
    renew("a", 1);
    renew("b", 2);
    started.getFirst().end(Status.OK, 100);
    assertThat(started.getLast().leases).containsExactly(1L);
  }

  @Test
  void anErrorRefusesOneRenewalAndTheLaterOnesStartAgain() {
    useAllCalls();
    renew("a", 1, 2, 3, 4);
    started.getFirst().end(Status.OK, 100);
    started.getLast().end(Status.PERMISSION_DENIED, 1);
    assertThat(replies).containsExactly("100 renewed", "1 renewed", "2 PERMISSION_DENIED");
    assertThat(started.getLast().leases).containsExactly(3L, 4L);
  }

  @Test
  void aRenewalOutlastsACallThatHasFoundNoMemberInTime() {
    renew("a", 1);
    started.getLast().end(Status.DEADLINE_EXCEEDED);
    started.getLast().end(Status.OK, 1);
    assertThat(replies).containsExactly("1 renewed");
  }

  @Test
  void aRenewalWaitsForALeaderAndIsRepeatedAfterAPause() {
    renew("a", 1);
    started.getLast().end(Status.UNAVAILABLE.withDescription("etcdserver: no leader"));
    renew("a", 1);
    assertThat(started).hasSize(1);

    paused.removeFirst().run();
    started.getLast().end(Status.OK, 1);
    assertThat(replies).containsExactly("1 renewed", "1 renewed");
  }

  @Test
  void aCallIsCancelledWhenAllOfItsClientsHaveLeft() {
    useAllCalls();
    renew("a", 1, 2);
    started.getFirst().end(Status.OK, 100);
    gone.add(1L);
    calls.dropCancelled();
    assertThat(replies).containsExactly("100 renewed");

    gone.add(2L);
    calls.dropCancelled();
    assertThat(replies).containsExactly("100 renewed", "1 CANCELED");
    assertThat(started).hasSize(RenewalCalls.CALLS_MAX + 1);
  }

  @Test
  void requestsDuringARenewalShareTheNextOne() {
    renew("a", -1, -1, -1);
    started.getLast().end(Status.OK, -1);
    assertThat(replies).containsExactly("-1 renewed");
    started.getLast().end(Status.OK, -1);
    assertThat(replies).hasSize(3);
    assertThat(started).hasSize(2);
  }

  @Test
  void aCallThatEndsWithoutAResponseDoesNotReportTheLeaseAsGone() {
    renew("a", 1);
    started.getLast().end(Status.OK);
    assertThat(replies).containsExactly("1 UNAVAILABLE");
  }
}
