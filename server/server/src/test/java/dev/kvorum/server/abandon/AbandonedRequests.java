package dev.kvorum.server.abandon;

import static dev.kvorum.server.abandon.TwoMembers.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.request.MemoryBudget;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Abandons the RPCs of each [WaitingPlace] while they wait there, and finds no object, key or charge left. A subclass
/// supplies the transports of its module.
public abstract class AbandonedRequests {
  private static final Pattern CALL_OBJECTS =
      Pattern.compile(
          "(\\d+) +\\d+ +dev\\.kvorum\\.\\S+\\.(Unary|ServerStream|KeepAlive|Watch|Grpc|Gateway|Local)Call\\s");

  private static final Pattern STARTED_CALLS = Pattern.compile("grpc_server_started_total\\S+ (\\d+)");
  private static final Pattern ENDED_CALLS = Pattern.compile("grpc_server_handled_total\\S+ (\\d+)");

  private static long objectsOfOtherTests;

  protected TwoMembers cluster;
  private int sent;

  /// @param leaving their clients leave when they are told to
  /// @param expiring their clients have a deadline, and leave by waiting for it
  public record Transports(List<Transport> leaving, List<Transport> expiring, AutoCloseable resources) {}

  protected abstract Transports open() throws Exception;

  @BeforeAll
  static void countObjects() throws Exception {
    objectsOfOtherTests = callObjects();
  }

  @BeforeEach
  final void start(@TempDir Path directory) throws Exception {
    cluster = new TwoMembers(directory);
  }

  @AfterEach
  final void stop() {
    cluster.stop();
  }

  static Stream<Arguments> table() {
    return Stream.of(WaitingPlace.values()).map(place -> Arguments.of(place, place.rpcs()));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("table")
  final void aClientThatHasGoneLeavesNothingBehind(WaitingPlace place, List<IntFunction<Transport.Rpc>> rpcs)
      throws Exception {
    MemoryBudget memory = cluster.follower().memory();
    place.prepare(cluster);
    TwoMembers.Load before = cluster.load();
    Transports transports = open();
    try {
      int waiting = sendAndLeave(place, rpcs, transports, before);

      if (place.isAtTheLeader()) {
        await("all calls have ended", () -> metric(ENDED_CALLS) >= Math.max(waiting, metric(STARTED_CALLS)));
      }
      if (place == WaitingPlace.IN_RAFT) {
        assertThat(memory.usedBytes()).as("the charge of what is in the log").isPositive();
      } else {
        cluster.awaitLoad(before);
      }
      if (!place.isAtTheLeader()) {
        await("no object of a call is left", () -> callObjects() <= objectsOfOtherTests);
      }

      cluster.release();
      TwoMembers.put(cluster.follower(), "last", 1);
      cluster.awaitLoad(TwoMembers.Load.NONE);
      long holders = place == WaitingPlace.LOCK_QUEUE ? 1 : 0;
      await("the keys of the locks are deleted", () -> cluster.keys(WaitingPlace.LOCK) == holders);
      boolean haveEffect = place == WaitingPlace.IN_RAFT;
      assertThat(cluster.keys(WaitingPlace.WRITTEN))
          .isBetween(haveEffect ? 2L * transports.leaving().size() : 0L, haveEffect ? sent : 0L);
    } finally {
      transports.resources().close();
    }
    await("no connection or stream is counted", () -> memory.connectionBytes() == 0);
    if (place.isAtTheLeader()) {
      await("no object of a call is left", () -> callObjects() <= objectsOfOtherTests);
    }
  }

  /// @return the number of requests that are known to have waited
  private int sendAndLeave(
      WaitingPlace place, List<IntFunction<Transport.Rpc>> rpcs, Transports transports, TwoMembers.Load before)
      throws Exception {
    List<Transport.Client> clients = send(rpcs, transports.leaving());
    int waiting = clients.size();
    await(waiting + " requests wait", () -> waitingAt(place, before) >= waiting);
    clients.addAll(send(rpcs, transports.expiring()));
    for (Transport.Client client : clients) {
      client.leave();
    }
    return waiting;
  }

  private List<Transport.Client> send(List<IntFunction<Transport.Rpc>> rpcs, List<Transport> transports)
      throws Exception {
    List<Transport.Client> clients = new ArrayList<>();
    for (Transport transport : transports) {
      for (IntFunction<Transport.Rpc> rpc : rpcs) {
        Transport.Client client = transport.send(rpc.apply(++sent));
        if (client != null) {
          clients.add(client);
        }
      }
    }
    return clients;
  }

  private long waitingAt(WaitingPlace place, TwoMembers.Load before) throws Exception {
    return switch (place) {
      case IN_RAFT, LOCK_IN_RAFT -> cluster.queued() == 0 ? cluster.follower().proposalsPending() : 0;
      case LOCK_QUEUE -> cluster.keys(WaitingPlace.LOCK) - 1;
      case LEASE_CALL_TO_THE_LEADER, PHYSICAL_COMPACTION -> metric(STARTED_CALLS);
      default -> cluster.queued() - before.queued();
    };
  }

  private long metric(Pattern series) throws Exception {
    try (RawClients clients = new RawClients(cluster.server().clientAddresses().getFirst());
        Socket socket = clients.connect("GET /metrics HTTP/1.0\r\n\r\n")) {
      return sum(series, new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  /// The calls of all transports that a full garbage collection leaves in this JVM.
  private static long callObjects() throws Exception {
    Object histogram =
        ManagementFactory.getPlatformMBeanServer()
            .invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"), "gcClassHistogram",
                new Object[] {new String[0]}, new String[] {String[].class.getName()});
    return histogram.toString().lines()
        .filter(line -> line.contains("Call")) // the pattern is slow on thousands of lines
        .mapToLong(line -> sum(CALL_OBJECTS, line + "\n"))
        .sum();
  }

  private static long sum(Pattern numbers, String text) {
    return numbers.matcher(text).results().mapToLong(found -> Long.parseLong(found.group(1))).sum();
  }
}
