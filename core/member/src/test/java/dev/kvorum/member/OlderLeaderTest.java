package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.request.Caller;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A follower whose leader takes renewals only one at a time: etcd, or a Kvorum member without batches.
@Timeout(60)
class OlderLeaderTest {
  private static final int PARALLEL = 512;

  private final List<Callable<?>> heldRenewals = new CopyOnWriteArrayList<>();
  private final CountDownLatch allParallel = new CountDownLatch(PARALLEL);
  private volatile boolean holding = true;

  @ParameterizedTest
  @EnumSource(names = {"ETCD", "WITHOUT_REPORTS"})
  void renewalsAreForwardedInParallelUpToALimit(OlderPeer older, @TempDir Path root) throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 3, UnaryOperator.identity())) {
      cluster.leader().grant(1, 600);
      cluster.network.carriesNotes = false;
      cluster.network.interceptor = member -> holdingRenewals(older.imitate(member));
      LiveMember follower = cluster.follower();
      List<CompletableFuture<byte[]>> responses = new ArrayList<>();
      for (int i = 0; i < 2 * PARALLEL; i++) {
        LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(i % 2).build();
        responses.add(LiveMember.call(reply -> follower.member.leases().keepAlive(request, Caller.LOCAL, reply)));
      }
      allParallel.await();
      follower.put("after", "the follower's loop has seen all renewals");
      assertThat(heldRenewals).hasSize(PARALLEL);

      holding = false;
      for (Callable<?> renewal : heldRenewals) {
        renewal.call();
      }
      for (int i = 0; i < responses.size(); i++) {
        LeaseKeepAliveResponse response = LeaseKeepAliveResponse.parseFrom(LiveMember.await(responses.get(i)));
        assertThat(response.getTTL()).isEqualTo(i % 2 * 600L);
      }
    }
  }

  /// `member`, which gets its renewals only when the test lets it.
  private PeerApi holdingRenewals(PeerApi member) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (method.getName().equals("renewLease") && holding) {
            heldRenewals.add(() -> method.invoke(member, arguments));
            allParallel.countDown();
          } else {
            method.invoke(member, arguments);
          }
          return null;
        };
    return (PeerApi) Proxy.newProxyInstance(PeerApi.class.getClassLoader(), new Class<?>[] {PeerApi.class}, handler);
  }
}
