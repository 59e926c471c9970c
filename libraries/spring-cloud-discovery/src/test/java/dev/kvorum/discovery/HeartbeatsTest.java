package dev.kvorum.discovery;

import static dev.kvorum.discovery.Applications.start;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Keys;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.recipes.ServiceCatalog;
import dev.kvorum.testing.Await;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.support.GenericApplicationContext;

@Timeout(120)
class HeartbeatsTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /// Named as Gateway's events are.
  @SuppressWarnings("serial")
  private static final class RefreshRoutesEvent extends ApplicationEvent {
    RefreshRoutesEvent() {
      super("");
    }
  }

  @SuppressWarnings("serial")
  private static final class RefreshRoutesResultEvent extends ApplicationEvent {
    RefreshRoutesResultEvent() {
      super("");
    }
  }

  /// Does for each event what Gateway does.
  private static final class Routes implements ApplicationListener<HeartbeatEvent> {
    final List<Object> values = new CopyOnWriteArrayList<>();
    final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    final DiscoveryClient client;
    volatile long count;

    Routes(DiscoveryClient client) {
      this.client = client;
    }

    @Override
    public void onApplicationEvent(HeartbeatEvent event) {
      values.add(event.getValue());
      threads.add(Thread.currentThread());
      count = client.getServices().stream().filter(name -> !client.getInstances(name).isEmpty()).count();
    }
  }

  private record Cost(long startedThreads, long allocatedBytes, int events) {}

  @Test
  void aBuildOfRoutesThatHasOverlappedAnEventLeadsToAnotherEvent() throws Exception {
    Semaphore events = new Semaphore(0);
    try (var context = new GenericApplicationContext(); Heartbeats heartbeats = new Heartbeats(context)) {
      context.addApplicationListener(heartbeats);
      context.addApplicationListener(event -> {
        if (event instanceof HeartbeatEvent) {
          events.release();
          throw new AssertionError("expected by the test");
        }
      });
      context.refresh();
      context.publishEvent(new RefreshRoutesEvent());
      heartbeats.changed();
      events.acquire();
      context.publishEvent(new RefreshRoutesResultEvent());
      assertThat(events.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
    }
  }

  /// The figures include the server, which is in this process.
  @Test
  @EtcdTest
  void tenTimesTheServicesNeedNoMoreThreadsAndAtMostLinearWork(EtcdMember member) {
    Cost small = costOf(100, member);
    Cost large = costOf(1_000, member);
    System.out.println("100 services: " + small + "; 1,000 services: " + large);
    assertThat(large.startedThreads).isLessThan(100);
    assertThat(large.allocatedBytes).isLessThan(20 * small.allocatedBytes);
    assertThat(large.events).isLessThan(100);
  }

  /// A first question about each service, their registrations one by one, and a restart of etcd.
  private static Cost costOf(int services, EtcdMember member) {
    try (var app = start(member, "etcd.discovery.root=root" + services)) {
      Routes routes = new Routes(app.getBean(DiscoveryClient.class));
      app.addApplicationListener(routes);
      long threads = THREADS.getTotalStartedThreadCount();
      long bytes = THREADS.getTotalThreadAllocatedBytes();
      Services all = app.getBean(Services.class);
      IntStream.range(0, services).mapToObj(i -> all.instances("s" + i)).toList().forEach(CompletableFuture::join);
      Keys keys = member.client().namespace("root" + services + "/").keys().repeating();
      IntStream.range(0, services).forEach(i -> keys.put("s" + i + "/1", "{\"Addr\":\"h:1\"}"));
      Await.until("a route for each service", () -> routes.count == services);
      bytes = THREADS.getTotalThreadAllocatedBytes() - bytes;
      member.kill();
      Await.until("the outage", () -> app.getBean(ServiceCatalog.class).whyBehind().isPresent());
      member.restart();
      keys.delete(KeyRange.all());
      Await.until("no route", () -> routes.count == 0);

      assertThat(routes.threads).hasSize(1);
      assertThat(routes.values).isEqualTo(LongStream.rangeClosed(1, routes.values.size()).boxed().toList());
      return new Cost(THREADS.getTotalStartedThreadCount() - threads, bytes, routes.values.size());
    }
  }
}
