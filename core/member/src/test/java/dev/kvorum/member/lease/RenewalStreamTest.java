package dev.kvorum.member.lease;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EncodedFields;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A stream whose client, leader and clock the test plays.
class RenewalStreamTest {
  private static final long MILLISECOND = 1_000_000;

  private final MemoryBudget memory = new MemoryBudget(64 << 20);
  private final Map<Long, Reply<Encoded>> atLeader = new HashMap<>();
  /// What the client has seen, such as `1: 10` and `end`.
  private final List<String> seen = new ArrayList<>();
  private long nowNanos;
  private boolean ready = true;
  private boolean wantsRequest;
  private long lastId;
  private final RenewalStream<Long> stream = new RenewalStream<>(new Client(), Runnable::run, () -> nowNanos, memory);

  private final class Client implements RenewalStream.Transport<Long> {
    @Override
    public void renew(Long id, Reply<Encoded> reply) {
      atLeader.put(id, reply);
    }

    @Override
    public void read() {
      wantsRequest = true;
    }

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public void send(Long id, Encoded response) {
      seen.add(id + ": " + EncodedFields.number(response, LeaseKeepAliveResponse.TTL_FIELD_NUMBER));
    }

    @Override
    public void end(@Nullable EtcdException why) {
      seen.add(why == null ? "end" : why.text());
      stream.close();
    }
  }

  /// Offers renewals of the next leases, as far as the stream reads them.
  private void offer(int count) {
    stream.advance();
    for (int i = 0; i < count && wantsRequest; i++) {
      wantsRequest = false;
      stream.add(++lastId);
    }
  }

  private Reply<Encoded> take(long id) {
    return Objects.requireNonNull(atLeader.remove(id));
  }

  private void answer(long id, long ttlSeconds) {
    LeaseKeepAliveResponse response = LeaseKeepAliveResponse.newBuilder().setID(id).setTTL(ttlSeconds).build();
    take(id).complete(Encoded.wrap(response.toByteArray()));
  }

  @Test
  void responsesLeaveInTheOrderOfTheRequestsAndTheEndComesLast() {
    offer(3);
    stream.endRequests(null);
    answer(3, 10);
    answer(2, 0);
    assertThat(seen).isEmpty();
    answer(1, 5);
    assertThat(seen).containsExactly("1: 5", "2: 0", "3: 10", "end");
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void aRefusalEndsTheStreamAfterTheEarlierResponses() {
    offer(3);
    take(2).refuse(EtcdException.of(EtcdError.PERMISSION_DENIED));
    answer(3, 10);
    answer(1, 10);
    assertThat(seen).containsExactly("1: 10", "etcdserver: permission denied");
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void anInvalidRequestEndsTheStreamAfterTheEarlierResponses() {
    offer(1);
    stream.endRequests(EtcdException.of(EtcdError.REQUEST_TOO_LARGE));
    stream.endRequests(null);
    answer(1, 10);
    assertThat(seen).containsExactly("1: 10", "etcdserver: request is too large");
  }

  @Test
  void responsesThatWaitedBehindAnotherAreRenewedAgainTogether() {
    offer(4);
    answer(2, 10);
    answer(3, 0);
    answer(4, 10);
    nowNanos += 5_000 * MILLISECOND;
    answer(1, 0);
    assertThat(seen).containsExactly("1: 0");
    assertThat(atLeader).containsOnlyKeys(2L, 4L);
    answer(2, 10);
    answer(4, 10);
    assertThat(seen).containsExactly("1: 0", "2: 10", "3: 0", "4: 10");
  }

  @Test
  void theLeasesOfAClientThatDoesNotReadAreRenewedAgainOnlyWhenItReads() {
    offer(1);
    ready = false;
    answer(1, 10);
    nowNanos += 60_000 * MILLISECOND;
    stream.advance();
    assertThat(atLeader).isEmpty();
    ready = true;
    stream.advance();
    answer(1, 0);
    assertThat(seen).containsExactly("1: 0");
  }

  @Test
  void aResponseThatIsLateTwiceGivesTheTimeThatRemainsButNeverZero() {
    offer(2);
    nowNanos += 5_000 * MILLISECOND;
    answer(2, 3);
    answer(1, 10);
    nowNanos += 2_600 * MILLISECOND;
    answer(1, 10);
    answer(2, 3);
    assertThat(seen).containsExactly("1: 7", "etcdserver: request timed out");
  }

  @Test
  void aLeaseIsRenewedAgainOnlyWhenHalfOfItsTimeHasPassed() {
    offer(2);
    nowNanos += 2_000 * MILLISECOND;
    answer(1, 5);
    answer(2, 4);
    assertThat(seen).containsExactly("1: 3");
    answer(2, 4);
    assertThat(seen).containsExactly("1: 3", "2: 4");
  }

  @Test
  void aLateResponseForALongLeaseDoesNotDelayAShortOne() {
    offer(2);
    nowNanos += 1_400 * MILLISECOND;
    answer(1, 30);
    answer(2, 7);

    assertThat(seen).containsExactly("1: 29", "2: 6");
  }

  @Test
  void theWaitForALeaderDoesNotMakeAResponseLate() {
    offer(1);
    nowNanos += 2_000 * MILLISECOND;
    Objects.requireNonNull(atLeader.get(1L)).validFrom(nowNanos - 100 * MILLISECOND);
    answer(1, 10);
    assertThat(seen).containsExactly("1: 10");
  }

  @Test
  void renewalsInFlightAreBoundedAndChargedUntilTheStreamCloses() {
    offer(2 * RenewalStream.IN_FLIGHT_MAX);
    assertThat(atLeader).hasSize(RenewalStream.IN_FLIGHT_MAX);
    assertThat(memory.usedBytes()).isEqualTo((RenewalStream.IN_FLIGHT_MAX - 1) * RenewalStream.RENEWAL_BYTES);
    answer(1, 10);
    assertThat(wantsRequest).isTrue();
    assertThat(stream.close()).hasSize(RenewalStream.IN_FLIGHT_MAX - 1);
    assertThat(memory.usedBytes()).isZero();
    assertThat(stream.isClosed()).isTrue();
  }

  @Test
  void largeRequestsLeaveRoomForManyRenewals() {
    assertThat(memory.tryTakeForLargeRequest(memory.limitBytes() / 16 * 15)).isTrue();
    offer(RenewalStream.IN_FLIGHT_MAX);
    assertThat(atLeader).hasSize(1 + RenewalStream.PREFERRED_RENEWALS);
  }

  @Test
  void withoutMemoryAStreamTakesOneRenewalAtATime() {
    memory.force(memory.limitBytes());
    offer(3);
    assertThat(atLeader).containsOnlyKeys(1L);
    answer(1, 10);
    offer(3);
    assertThat(atLeader).containsOnlyKeys(2L);
    assertThat(seen).containsExactly("1: 10");
  }

  @Test
  void aRequestKeepsNoUnknownFields() throws Exception {
    byte[] request = ByteString.fromHex("0807" + "7a03616263").toByteArray();
    assertThat(RenewalStream.parse(request).toByteArray()).containsExactly(0x08, 0x07);
  }
}
