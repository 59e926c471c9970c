package dev.kvorum.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Put;
import dev.kvorum.junit.EtcdClock;
import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.recipes.ServiceInstance;
import dev.kvorum.recipes.ServiceRegistration;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The test plays the channel and DNS. A lookup ends only when the test runs its task.
@EtcdTest
@Timeout(60)
class EtcdNameResolverTest {
  private final BlockingQueue<String> updates = new LinkedBlockingQueue<>();
  private final BlockingQueue<Runnable> lookups = new LinkedBlockingQueue<>();
  private final Map<String, List<String>> dns = new HashMap<>();
  private final SynchronizationContext context = new SynchronizationContext((_, e) -> updates.add("panic: " + e));
  private Etcd etcd;
  private Etcd resolverClient;
  private EtcdClock clock;
  private NameResolver resolver;

  private final class Recorder extends NameResolver.Listener2 {
    @Override
    @SuppressWarnings("deprecation") // The test also runs on older versions of grpc-java.
    public void onResult(NameResolver.ResolutionResult result) {
      context.throwIfNotInThisSynchronizationContext();
      updates.add(result.getAddresses().stream().map(Recorder::describe).collect(Collectors.joining(" ")));
    }

    @Override
    public void onError(Status error) {
      context.throwIfNotInThisSynchronizationContext();
      updates.add(error.getCode() + ": " + error.getDescription());
    }

    private static String describe(EquivalentAddressGroup group) {
      ServiceInstance instance = Objects.requireNonNull(group.getAttributes().get(EtcdNameResolverProvider.INSTANCE));
      return instance.id() + group.getAddresses() + (instance.metadata().isEmpty() ? "" : instance.metadata());
    }
  }

  private static final class NoServiceConfig extends NameResolver.ServiceConfigParser {
    @Override
    public NameResolver.ConfigOrError parseServiceConfig(Map<String, ?> config) {
      throw new UnsupportedOperationException();
    }
  }

  @BeforeEach
  void createResolver(EtcdCluster cluster, EtcdClock clock) {
    this.clock = clock;
    etcd = cluster.client();
    resolverClient = cluster.newClient();
    NameResolver.Args args =
        NameResolver.Args.newBuilder()
            .setDefaultPort(443)
            .setProxyDetector(_ -> null)
            .setSynchronizationContext(context)
            .setServiceConfigParser(new NoServiceConfig())
            .setOffloadExecutor(lookups::add)
            .build();
    resolver = new EtcdNameResolver(resolverClient, new ServiceTarget("orders"), args, this::lookUp);
  }

  @AfterEach
  void shutDown() {
    context.execute(resolver::shutdown);
  }

  private InetAddress[] lookUp(String host) throws UnknownHostException {
    List<String> ips = dns.get(host);
    if (ips == null) {
      throw new UnknownHostException(host);
    }
    return ips.stream().map(InetAddress::ofLiteral).toArray(InetAddress[]::new);
  }

  private void start() {
    context.execute(() -> resolver.start(new Recorder()));
  }

  private void put(String id, String address) {
    etcd.keys().put("orders/" + id, "{\"Addr\":\"" + address + "\"}");
  }

  /// The updates since the last call, after all work that is due.
  private List<String> updates() {
    clock.advance(Duration.ofMillis(1));
    List<String> taken = new ArrayList<>();
    updates.drainTo(taken);
    return taken;
  }

  private List<String> updatesAfterRefresh() throws InterruptedException {
    context.execute(resolver::refresh);
    lookups.take().run();
    return updates();
  }

  @Test
  void instancesAndMetadataAreFollowed() {
    start();
    assertThat(updates()).containsExactly("UNAVAILABLE: the service orders has no instances");

    ServiceInstance instance = new ServiceInstance("a", "[::1]:1", Map.of("zone", "east"));
    try (ServiceRegistration registration = ServiceRegistration.register(etcd, "orders", instance)) {
      assertThat(updates()).containsExactly("a[/[0:0:0:0:0:0:0:1]:1]{zone=east}");
      registration.updateMetadata(Map.of("zone", "west"));
      assertThat(updates()).containsExactly("a[/[0:0:0:0:0:0:0:1]:1]{zone=west}");
    }
    assertThat(updates()).containsExactly("UNAVAILABLE: the service orders has no instances");
    assertThat(lookups).isEmpty();
  }

  @Test
  void invalidAndDuplicateInstancesAreSkipped() {
    put("a", "no\\nport");
    etcd.keys().put("orders/b", "not JSON");
    start();
    assertThat(updates()).singleElement().asString().endsWith("\"no\\u000aport\" of a is not a valid HOST:PORT");

    put("c", "127.0.0.1:1");
    put("d", "127.0.0.1:1");
    assertThat(updates()).containsExactly("c[/127.0.0.1:1]");
  }

  @Test
  void aSlowLookupDelaysNoOtherInstance() throws Exception {
    dns.putAll(Map.of("slow", List.of("127.0.0.1"), "fast", List.of("127.0.0.2")));
    put("a", "slow:1");
    start();
    Runnable slow = lookups.take();
    assertThat(updates()).isEmpty();

    put("b", "fast:2");
    lookups.take().run();
    assertThat(updates()).containsExactly("b[/127.0.0.2:2]");

    etcd.keys().delete("orders/a");
    assertThat(updates()).isEmpty();
    slow.run();
    assertThat(updates()).isEmpty();
  }

  @Test
  void parallelLookupsAreLimited() throws Exception {
    int hosts = HostLookups.MAX_PARALLEL + 3;
    for (int i = 1; i <= hosts; i++) {
      dns.put("host" + i, List.of("127.0.0." + i));
      put("id" + i, "host" + i + ":1");
    }
    start();
    assertThat(updates()).isEmpty();
    assertThat(lookups).hasSize(HostLookups.MAX_PARALLEL);

    while (!lookups.isEmpty()) {
      lookups.take().run();
    }
    assertThat(updates().getLast().split(" ")).hasSize(hosts);
  }

  @Test
  void aFailedLookupIsRetriedWithoutARefresh() throws Exception {
    put("a", "late:1");
    start();
    lookups.take().run();
    assertThat(updates()).singleElement().asString().endsWith("the address \"late:1\" of a cannot be resolved");

    dns.put("late", List.of("127.0.0.1"));
    clock.advance(HostLookups.RETRY_DELAY);
    lookups.take().run();
    assertThat(updates()).containsExactly("a[/127.0.0.1:1]");
  }

  @Test
  void aRefreshFindsNewIpAddressesAndKeepsTheOldOnesIfDnsFails() throws Exception {
    dns.put("host", List.of("127.0.0.1", "127.0.0.2"));
    put("a", "host:1");
    start();
    lookups.take().run();
    assertThat(updates()).containsExactly("a[/127.0.0.1:1, /127.0.0.2:1]");

    dns.put("host", List.of("127.0.0.2", "127.0.0.1"));
    assertThat(updatesAfterRefresh()).isEmpty();
    dns.clear();
    assertThat(updatesAfterRefresh()).isEmpty();
    dns.put("host", List.of("127.0.0.3"));
    assertThat(updatesAfterRefresh()).containsExactly("a[/127.0.0.3:1]");
  }

  @Test
  void anOutageAtTheStartIsReportedAndRetried(EtcdMember member) {
    put("a", "127.0.0.1:1");
    member.stop();
    start();
    clock.advance(etcd.timeout());
    assertThat(updates()).first().asString().startsWith("UNAVAILABLE: cannot read the service orders from etcd");

    member.restart();
    clock.advance(etcd.timeout());
    assertThat(updates()).endsWith("a[/127.0.0.1:1]");
  }

  @Test
  void aLaterOutageKeepsTheAddresses(EtcdMember member) {
    put("a", "127.0.0.1:1");
    start();
    assertThat(updates()).hasSize(1);

    member.kill();
    context.execute(resolver::refresh);
    clock.advance(Duration.ofMinutes(1));
    assertThat(updates()).isEmpty();

    member.restart();
    put("a", "127.0.0.1:2");
    clock.advance(Duration.ofSeconds(30));
    assertThat(updates()).containsExactly("a[/127.0.0.1:2]");
  }

  @Test
  void anAddressOutlastsItsLeaseForSomeTimeAfterAnOutage(EtcdMember member) {
    long lease = etcd.leases().grant(Duration.ofSeconds(5)).id();
    etcd.keys().run(Put.of("orders/a", "{\"Addr\":\"127.0.0.1:1\"}").lease(lease));
    start();
    assertThat(updates()).hasSize(1);

    member.kill();
    clock.advance(Duration.ofSeconds(15));
    member.restart();
    clock.advance(Duration.ofSeconds(20));
    assertThat(etcd.keys().get("orders/a")).isEmpty();
    assertThat(updates()).isEmpty();

    clock.advance(Duration.ofSeconds(20));
    assertThat(updates()).containsExactly("UNAVAILABLE: the service orders has no instances");
  }

  @Test
  @EtcdTest(flags = "--bcrypt-cost=4")
  void missingRightsAreReported() {
    etcd.users().add("root", "secret");
    etcd.users().grantRole("root", "root");
    etcd.users().enableAuth();
    start();

    assertThat(updates()).singleElement().asString().startsWith("UNAVAILABLE").contains("user name is empty");
  }

  @Test
  void aClosedClientIsReported() {
    resolverClient.close();
    start();

    assertThat(updates()).singleElement().asString().endsWith("the client is closed");
  }

  @Test
  void nothingHappensAfterTheShutdown() throws Exception {
    put("a", "unknown:1");
    start();
    Runnable lookup = lookups.take();
    assertThat(updates()).isEmpty();

    shutDown();
    lookup.run();
    put("b", "127.0.0.1:1");
    clock.advance(HostLookups.RETRY_DELAY);

    assertThat(updates()).isEmpty();
    assertThat(lookups).isEmpty();
  }
}
