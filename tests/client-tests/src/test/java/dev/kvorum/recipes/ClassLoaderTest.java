package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.ClientListener;
import dev.kvorum.client.ClientOptions;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Settings;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.client.rpc.ApplicationLoader;
import dev.kvorum.embed.Kvorum;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClassLoaderTest {
  private final ClassLoader application = new ClassLoader(getClass().getClassLoader()) {};

  private static <T> T createdWith(@Nullable ClassLoader loader, Supplier<T> create) {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(loader);
    try {
      return create.get();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  /// Runs each kind of callback, and returns the context class loaders that each kind has seen first.
  private static Map<String, ClassLoader> loadersOfCallbacks(Etcd etcd) throws Exception {
    Map<String, CompletableFuture<ClassLoader>> seen = new HashMap<>();
    Function<String, Runnable> probe =
        name -> {
          CompletableFuture<ClassLoader> loader = seen.computeIfAbsent(name, _ -> new CompletableFuture<>());
          return () -> loader.complete(Thread.currentThread().getContextClassLoader());
        };
    Runnable task = probe.apply("leader task");
    Runnable listener = probe.apply("cache listener");
    Runnable watch = probe.apply("watch listener");
    Runnable lease = probe.apply("lease listener");
    Runnable parser = probe.apply("parser of a changed setting");
    Runnable setting = probe.apply("listener of a setting");
    Runnable discovery = probe.apply("discovery listener");
    Function<String, String> parse =
        text -> {
          parser.run();
          return text;
        };
    etcd.keys().delete("data/a"); // or the caller's thread would parse it
    try (var _ = LeaderSelector.start(etcd, "leaders", "a", _ -> task.run());
        PrefixCache cache = PrefixCache.open(etcd, "data/");
        var _ = etcd.watch(WatchRequest.prefix("data/"), Runnable::run, _ -> watch.run());
        LiveConfig<String> config = LiveConfig.ofKey(etcd, "data/a", parse, "none");
        ServiceDiscovery services = ServiceDiscovery.open(etcd, "services/a");
        Lease kept = etcd.leases().keep(Duration.ofMinutes(1));
        HeldLock lock = new Mutex(etcd, "lock").acquire()) {
      cache.addListener((_, _) -> listener.run());
      config.addListener(_ -> setting.run());
      services.addListener(_ -> discovery.run());
      kept.onChange(_ -> lease.run());
      lock.lost().thenRun(probe.apply("lost"));
      etcd.scheduler().after(0, probe.apply("timer"));
      etcd.scheduler().results().execute(probe.apply("result of submit"));
      etcd.keys().put("data/a", "1");
      etcd.keys().delete(lock.key().text());
      Map<String, ClassLoader> loaders = new HashMap<>();
      for (var each : seen.entrySet()) {
        loaders.put(each.getKey(), each.getValue().get(30, TimeUnit.SECONDS));
      }
      return loaders;
    }
  }

  @Test
  void clientsThatShareThreadsEachHaveTheLoaderOfTheirCreator() throws Exception {
    try (Kvorum server = Kvorum.start()) {
      String endpoint = server.listen().getFirst().toString();
      for (Supplier<Etcd> create : List.<Supplier<Etcd>>of(() -> Etcd.connect(endpoint), server::newClient)) {
        for (ClassLoader loader : List.of(application, new ClassLoader(application) {})) {
          try (Etcd etcd = createdWith(loader, create)) {
            assertThat(loadersOfCallbacks(etcd)).allSatisfy((name, seen) -> assertThat(seen).as(name).isSameAs(loader));
          }
        }
      }
    }
  }

  @Test
  void theListenerOfAClientHasTheLoaderOfItsCreator() throws Exception {
    CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
    ClientListener listener =
        new ClientListener() {
          @Override
          public void onRequest(CompletedRequest request) {
            seen.complete(Thread.currentThread().getContextClassLoader());
          }
        };
    try (Kvorum server = Kvorum.start()) {
      Settings settings = Settings.of(server.listen().getFirst().toString());
      ClientOptions options = ClientOptions.defaults().listener(listener);
      try (Etcd etcd = createdWith(application, () -> Etcd.connect(settings, options))) {
        etcd.keys().put("a", "1");
        assertThat(seen.get(30, TimeUnit.SECONDS)).isSameAs(application);
      }
    }
  }

  @Test
  void theThreadsOfConnectionsAndOfEmbeddedMembersHaveTheLoaderOfTheirCreator() {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    try (Kvorum server = createdWith(application, Kvorum::start);
        Etcd etcd = createdWith(application, () -> Etcd.connect(server.listen().getFirst().toString()))) {
      etcd.keys().put("a", "1");
      assertThat(Thread.getAllStackTraces().keySet())
          .filteredOn(thread -> !before.contains(thread) && thread.getName().startsWith("kvorum"))
          .isNotEmpty()
          .allMatch(thread -> thread.getContextClassLoader() == application);
    }
  }

  @Test
  void aLoaderThatCannotSeeTheLibraryIsNotUsed() {
    ClassLoader library = Etcd.class.getClassLoader();
    assertThat(createdWith(ClassLoader.getPlatformClassLoader(), ApplicationLoader::current)).isSameAs(library);
    assertThat(createdWith(null, ApplicationLoader::current)).isSameAs(library);
  }
}
