package dev.kvorum.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.RealWorld;
import dev.kvorum.env.World;
import dev.kvorum.member.Member;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.Lifecycle;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.server.TestServer;
import dev.kvorum.server.net.EventLoops;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// A member with links over sockets, and without clients' ports. What is not raft's business members of one test ask
/// each other by calling.
final class TestMember implements AutoCloseable {
  static final long DEADLINE_SECONDS = 30;

  final EtcdMetrics metrics = new EtcdMetrics();
  /// How many entries others have sent it, those sent again included.
  final AtomicInteger entriesHeard = new AtomicInteger();
  final Member member;
  private final TestPort port;
  private final LinkedBlockingQueue<Throwable> halts = new LinkedBlockingQueue<>();
  private final CountDownLatch ready = new CountDownLatch(1);
  private final long nanosPerEntry;

  /// @param others by their URL; this one joins them
  /// @param nanosPerEntry what the network takes to bring it an entry
  TestMember(
      MemberConfig config, TestPort port, EventLoops loops, Map<String, PeerService> others, long nanosPerEntry)
      throws Exception {
    this.port = port;
    this.nanosPerEntry = nanosPerEntry;
    World world = RealWorld.create(2);
    MemoryBudget memory = new MemoryBudget(100 << 20);
    HttpLinks links =
        new HttpLinks(
            world,
            memory,
            loops,
            LinkSettings.of(config.advertised().peer()),
            (client, urls, cluster, timeout) -> called(others, urls.getFirst().text()),
            metrics);
    port.serve(links.handler());
    PeerLinks told = noting(links, service -> others.put(config.advertised().peer().getFirst(), service));
    Lifecycle lifecycle =
        new Lifecycle() {
          @Override
          public void ready() {
            ready.countDown();
          }

          @Override
          public void halted(String what, Throwable cause) {
            halts.add(cause);
          }
        };
    member =
        Member.start(
            new MemberContext(world, memory, told, lifecycle), config, FirstStart.founding(config));
  }

  private static PeerApi called(Map<String, PeerService> others, String url) {
    PeerService other = others.get(url);
    if (other != null) {
      return other;
    }
    InvocationHandler refusing =
        (proxy, method, arguments) -> {
          ((Reply<?>) arguments[arguments.length - 1]).refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "not started"));
          return null;
        };
    return (PeerApi) Proxy.newProxyInstance(PeerApi.class.getClassLoader(), new Class<?>[] {PeerApi.class}, refusing);
  }

  private PeerLinks noting(PeerLinks links, Consumer<PeerService> started) {
    return (PeerLinks)
        Proxy.newProxyInstance(
            PeerLinks.class.getClassLoader(),
            new Class<?>[] {PeerLinks.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("start")) {
                PeerService service = (PeerService) arguments[0];
                started.accept(service);
                links.start(slowly(service));
                return null;
              }
              return method.invoke(links, arguments);
            });
  }

  private PeerService slowly(PeerService service) {
    return (PeerService)
        Proxy.newProxyInstance(
            PeerService.class.getClassLoader(),
            new Class<?>[] {PeerService.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("receive") && arguments[0] instanceof Message.Append append) {
                entriesHeard.addAndGet(append.entries().size());
                LockSupport.parkNanos(append.entries().size() * nanosPerEntry);
              }
              return method.invoke(service, arguments);
            });
  }

  void awaitReady() throws InterruptedException {
    boolean serves = ready.await(DEADLINE_SECONDS, TimeUnit.SECONDS);
    assertThat(serves).as("ready; halted by %s", halts).isTrue();
  }

  void put(String key, byte[] value) throws Exception {
    TestServer.put(member, Bytes.utf8(key), Bytes.wrap(value));
  }

  int hash(long revision) throws Exception {
    try (var view = member.view()) {
      return view.hashByRevision(revision).hash();
    }
  }

  @Override
  public void close() throws Exception {
    member.stop(TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS));
    port.close();
    assertThat(halts).isEmpty();
  }
}
