package dev.kvorum.interop.twin;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseLeasesRequest;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.interop.twin.Activity.Kind;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One cluster with its applications: for each library one at each member, and one with all endpoints.
final class Twin implements AutoCloseable {
  private static final Duration CALM = Duration.ofSeconds(1);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(700);

  /// The age of the leases and locks when the fault begins. Whether a lease outlasts a fault depends on the time since
  /// its last renewal, so that time must be the same on both twins.
  private static final Duration LEASE_AGE = Duration.ofMillis(3_300);

  /// After a fault, a new leader or an expiry can still do harm.
  private static final Duration LEAST_RECOVERY = Duration.ofSeconds(2);

  private static final Duration LONGEST_RECOVERY = Duration.ofSeconds(20);

  private final Scenario scenario;
  private final Path directory;
  private final FaultyCluster cluster;
  private final PrintStream log;
  private final List<Driver> drivers = new ArrayList<>();
  private final List<Application> applications = new ArrayList<>();
  private @Nullable Crowd crowd;
  private long leasedNanos;
  private int ticks;
  private long latenessNanos;
  /// The period of the [Latencies]. The recovery from a fault is left out, because its length differs between twins.
  private volatile long timedFromNanos;
  private long timedUntilNanos;

  /// @param directory for the members' data and logs, and for `replies.log` with all that the applications see
  Twin(Scenario scenario, Path directory) throws IOException {
    this.scenario = scenario;
    this.directory = Files.createDirectories(directory);
    cluster = new FaultyCluster(scenario, directory);
    log = new PrintStream(directory.resolve("replies.log").toFile(), StandardCharsets.UTF_8);
  }

  private void log(String line) {
    log.println(Instant.now() + " " + line);
  }

  void start(Program program, Path root, Path tools) {
    for (Library library : Library.values()) {
      drivers.add(library.start(root, tools, directory)); // they load while the members elect a leader
    }
    cluster.start(program, tools);
    for (Library library : Library.values()) {
      Driver driver = drivers.get(library.ordinal());
      List<String> urls = new ArrayList<>();
      for (int member = 0; member < FaultyCluster.MEMBERS; member++) {
        urls.add(cluster.url(member, library));
        applications.add(new Application(library, member, urls.getLast(), driver, this::log));
      }
      if (library.takesSeveralEndpoints()) {
        applications.add(new Application(library, Activity.ALL_MEMBERS, String.join(",", urls), driver, this::log));
      }
    }
    onAll(Application::get);
    onAll(Application::watch);
    Pressure pressure = scenario.pressure();
    if (pressure != null) {
      Driver driver = new ProcessDriver(List.of(tools + "/twin"), Map.of(), directory.resolve("crowd.log"));
      drivers.add(driver);
      crowd = new Crowd(pressure, cluster, driver);
    }
  }

  void elect() {
    cluster.electFirstMember();
  }

  void prepare() {
    if (crowd != null) {
      crowd.store();
    }
    onAll(Application::keepLeaseAndLock);
    leasedNanos = System.nanoTime();
    List<KeyValue> keys = keys();
    applications.forEach(application -> application.awaitLock(keys));
    Await.until("the waiters have their leases", () -> leases() >= Application.LEASES * applications.size());
    // The waiters queue up meanwhile.
    onAll(scenario.load() == Load.LATE ? Application::get : application -> application.put(1));
    cluster.prepare();
  }

  private void onAll(Consumer<Application> step) {
    applications.forEach(step);
    Await.until("the applications start", () -> applications.stream().allMatch(Application::isReady));
  }

  CompletableFuture<Duration> downtime() {
    return cluster.downtime();
  }

  /// Runs the load through the fault, and a steady load until all applications are served again. Then writes a last
  /// event for each watch, and releases the locks.
  ///
  /// @param leastDowntime see [FaultyCluster#inflict]
  void play(CompletableFuture<Duration> leastDowntime) {
    try {
      if (scenario.fault() != Fault.NONE) {
        awaitLeaseAge(LEASE_AGE.minus(CALM).minus(LONGEST_PAUSE));
      }
      boolean isLate = scenario.load() == Load.LATE;
      run(isLate ? Load.IDLE : scenario.load(), after(CALM));
      applications.forEach(application -> application.timeOutages(true));
      if (crowd != null) {
        CompletableFuture<?> watches = inBackground(crowd::openWatches);
        run(isLate ? Load.IDLE : scenario.load(), watches::isDone);
        watches.join();
      }
      CompletableFuture<?> fault = beginFault(leastDowntime);
      if (isLate) {
        run(Load.IDLE, after(Load.TICK.multipliedBy(3)));
        // On both twins, the streams must break before their first event.
        run(Load.IDLE, () -> !cluster.isStopping() || fault.isDone());
      }
      run(scenario.load(), fault::isDone);
      fault.join();
    } finally {
      downtime().complete(Duration.ZERO); // the other twin must not wait after a failure
    }
    log("the fault is over");
    timedUntilNanos = System.nanoTime();
    recover();
    if (scenario.fault() == Fault.NONE) {
      timedUntilNanos = System.nanoTime(); // a crowd can be done before the applications have sent anything
    }
    cluster.finish();
    if (crowd != null) {
      crowd.probeMembers();
    }
    finish();
  }

  private static CompletableFuture<?> inBackground(Runnable task) {
    return CompletableFuture.runAsync(task, Thread.ofPlatform().daemon()::start);
  }

  /// The load pauses meanwhile. Otherwise the same request would race with the fault in each play, and get through on
  /// the twin that is a few milliseconds quicker. [LatencyJudge] compares the speed.
  private CompletableFuture<?> beginFault(CompletableFuture<Duration> leastDowntime) {
    BooleanSupplier isLate = after(LONGEST_PAUSE);
    Await.until(
        "the responses", () -> isLate.getAsBoolean() || applications.stream().allMatch(Application::hasResponses));
    if (scenario.fault() != Fault.NONE) {
      awaitLeaseAge(LEASE_AGE);
    }
    CompletableFuture<?> fault = inBackground(() -> inflict(leastDowntime));
    Await.pause(Load.TICK.toNanos());
    return fault;
  }

  private void awaitLeaseAge(Duration age) {
    Await.pause(leasedNanos + age.toNanos() - System.nanoTime());
  }

  private void inflict(CompletableFuture<Duration> leastDowntime) {
    log("the fault begins");
    timedFromNanos = System.nanoTime();
    if (crowd == null) {
      cluster.inflict(leastDowntime);
    } else {
      crowd.pressDuring(() -> cluster.inflict(leastDowntime));
    }
  }

  /// A late response to an old request is no recovery: the library can still refuse new ones.
  private void recover() {
    List<BooleanSupplier> recoveries = new ArrayList<>();
    recoveries.add(after(scenario.fault() == Fault.NONE ? Duration.ZERO : LEAST_RECOVERY));
    for (Application application : applications) {
      for (Kind kind : List.of(Kind.PUT, Kind.GET)) {
        recoveries.add(application.nextSuccess(kind));
      }
    }
    BooleanSupplier isLate = after(LONGEST_RECOVERY);
    run(Load.STEADY, () -> isLate.getAsBoolean() || recoveries.stream().allMatch(BooleanSupplier::getAsBoolean));
    applications.forEach(application -> application.timeOutages(false));
  }

  /// A condition that becomes true after `duration`.
  static BooleanSupplier after(Duration duration) {
    long endNanos = System.nanoTime() + duration.toNanos();
    return () -> System.nanoTime() - endNanos >= 0;
  }

  private void run(Load load, BooleanSupplier isOver) {
    for (long dueNanos = System.nanoTime(); !isOver.getAsBoolean(); ticks++) {
      for (int i = 0; i < applications.size(); i++) {
        load.send(applications.get(i), ticks + i);
      }
      dueNanos += Load.TICK.toNanos();
      Await.pause(dueNanos - System.nanoTime());
      latenessNanos = Math.max(latenessNanos, System.nanoTime() - dueNanos);
    }
  }

  /// How far the load has fallen behind its schedule at most. It shows that processors were lacking.
  Duration lateness() {
    return Duration.ofNanos(latenessNanos);
  }

  private void finish() {
    log("the load is over");
    for (Library library : Library.values()) {
      ByteString key = ByteString.copyFromUtf8(Application.watchedPrefix(library) + "last");
      ask(channel -> kv(channel).put(PutRequest.newBuilder().setKey(key).build()));
    }
    List<KeyValue> keys = keys();
    for (Application application : applications) {
      LeaseRevokeRequest release = LeaseRevokeRequest.newBuilder().setID(application.finish(keys)).build();
      ask(channel -> revoke(channel, release));
    }
  }

  private static boolean revoke(Channel channel, LeaseRevokeRequest request) {
    try {
      return lease(channel).leaseRevoke(request).hasHeader();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.NOT_FOUND) {
        throw e;
      }
      return false;
    }
  }

  /// All but those of the crowd.
  private List<KeyValue> keys() {
    ByteString zero = ByteString.copyFrom(new byte[1]);
    RangeRequest all = RangeRequest.newBuilder().setKey(zero).setRangeEnd(Crowd.FIRST_KEY).build();
    return ask(channel -> kv(channel).range(all)).getKvsList();
  }

  private int leases() {
    LeaseLeasesRequest all = LeaseLeasesRequest.getDefaultInstance();
    return ask(channel -> lease(channel).leaseLeases(all)).getLeasesCount();
  }

  private static LeaseGrpc.LeaseBlockingStub lease(Channel channel) {
    return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(5, TimeUnit.SECONDS);
  }

  private static KVGrpc.KVBlockingStub kv(Channel channel) {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(5, TimeUnit.SECONDS);
  }

  /// Asks the members in turn until one answers.
  private <T> T ask(Function<Channel, T> request) {
    AtomicInteger attempts = new AtomicInteger();
    return Await.value(
        "the cluster in " + directory + " serves",
        () -> {
          try {
            return request.apply(cluster.node(attempts.getAndIncrement() % FaultyCluster.MEMBERS).channel());
          } catch (StatusRuntimeException e) {
            log("a request of the trial has failed: " + e.getMessage());
            return null;
          }
        });
  }

  /// After [#play]. Whether nothing is left that a late answer or event could change.
  boolean isSettled() {
    return applications.stream().allMatch(Application::isSettled);
  }

  /// After [#play]. Late answers and events can still improve the result.
  Outcome outcome() {
    Map<Activity, Observation> observations = cluster.observations();
    applications.forEach(application -> observations.putAll(application.observations()));
    return new Outcome(observations, latencies(), cluster.leaseTime(), crowd == null ? null : crowd.outcome());
  }

  private Map<Activity, Latencies> latencies() {
    Map<Long, Long> firstNanos = new HashMap<>();
    for (Application application : applications) {
      application.eventNanos().forEach((revision, nanos) -> firstNanos.merge(revision, nanos, Math::min));
    }
    Map<Activity, List<Duration>> times = new TreeMap<>(Comparator.comparing(Activity::toString));
    for (Application application : applications) {
      application
          .latencies(firstNanos, nanos -> nanos - timedFromNanos >= 0 && timedUntilNanos - nanos >= 0)
          .forEach((activity, some) -> times.computeIfAbsent(activity, _ -> new ArrayList<>()).addAll(some));
    }
    Map<Activity, Latencies> latencies = new LinkedHashMap<>();
    times.forEach((activity, all) -> latencies.put(activity, new Latencies(all)));
    return latencies;
  }

  @Override
  public void close() {
    log.close();
    try (cluster) {
      drivers.forEach(Driver::close);
    }
  }
}
