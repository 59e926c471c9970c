package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Pressure.History;
import dev.kvorum.interop.twin.Pressure.Kind;
import dev.kvorum.interop.twin.Pressure.Patience;
import dev.kvorum.interop.twin.Pressure.Request;
import dev.kvorum.interop.twin.Pressure.Requests;
import dev.kvorum.interop.twin.Pressure.Size;
import dev.kvorum.interop.twin.Pressure.WatchOption;
import dev.kvorum.interop.twin.Pressure.Watches;
import dev.kvorum.interop.twin.Scenario.Severity;
import dev.kvorum.interop.twin.Scenario.Target;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/// Draws one scenario with [Pressure]. The kinds take turns. Each count is the drawn memory, divided by an estimate of
/// what etcd needs for one request or watch.
final class PressureScenarios {
  // Estimates of etcd's memory.
  private static final int STREAM_BYTES = 30_000;
  private static final int WATCH_STREAM_BYTES = 37_000;
  private static final int KEY_BYTES = 200;
  private static final int COPIES_OF_A_READ = 2;
  private static final int COPIES_OF_A_WRITE = 5;

  // With these limits, two processors finish a load in seconds.
  private static final int COUNT_MAX = 30_000;
  private static final int EVENTS_MAX = 500_000;
  private static final int STORED_BYTES_MAX = 160_000_000;

  private final Kind kind;
  /// How many scenarios of this kind precede this one.
  private final int round;
  /// The same for all scenarios of a kind.
  private final SplittableRandom orders;
  private final SplittableRandom random;
  private final int memoryMebibytes;
  private final Size size;
  private final double bytes;
  private int member;

  private PressureScenarios(long seed, int number) {
    kind = Kind.values()[number % Kind.values().length];
    round = number / Kind.values().length;
    orders = new SplittableRandom(new SplittableRandom(seed).nextLong() + kind.ordinal());
    random = new SplittableRandom(orders.nextLong() + round);
    memoryMebibytes = inTurn(List.of(512, 1_024));
    size = inTurn(List.of(Size.WITHIN, Size.NEAR, Size.NEAR, Size.BEYOND));
    bytes = random.nextDouble(size.shareMin, size.shareMax) * memoryMebibytes * (1 << 20);
  }

  /// Depends only on its arguments, so that a scenario can be played alone.
  static Scenario draw(long seed, int number) {
    return new PressureScenarios(seed, number).scenario(seed, number);
  }

  private Scenario scenario(long seed, int number) {
    boolean isImpatient = kind == Kind.IMPATIENT;
    // Half of the faults of a patient load are kills, after which all clients return at the same moment.
    Fault any = Fault.REAL.get(random.nextInt(Fault.REAL.size()));
    Fault fault =
        inTurn(
            isImpatient
                ? List.of(Fault.NONE, any, any)
                : List.of(Fault.NONE, Fault.NONE, Fault.NONE, Fault.NONE, Fault.KILL, any));
    // etcd can serve all patient requests only through a short fault. The high severity of a snapshot takes too long.
    Severity severity = isImpatient && fault != Fault.SNAPSHOT ? Severity.HIGH : Severity.MIDDLE;
    Target target = Target.values()[random.nextInt(Target.values().length)];
    List<Integer> members = fault == Fault.NONE ? List.of() : target.members(random);
    member = members.isEmpty() ? 2 * random.nextInt(2) : members.getLast();
    Pressure pressure =
        switch (kind) {
          case BURSTS -> burst(inTurn(List.of(Request.PUT, Request.GET, Request.TXN)), Patience.PATIENT);
          case LARGE_ANSWERS ->
              largeAnswers(
                  inTurn(List.of(Request.LIST, Request.SORTED_LIST, Request.READ_ONLY_TXN, Request.PREV_KV_DELETE)),
                  Patience.PATIENT);
          case WATCHES -> watches();
          case IMPATIENT -> impatient();
        };
    return new Scenario(seed, number, fault, target, members, severity, Load.STEADY, memoryMebibytes, pressure);
  }

  private Pressure burst(Request request, Patience patience) {
    int valueBytes = inTurn(List.of(between(10, 1_000), between(2_000, 50_000), between(100_000, 1_400_000)));
    int copies = request == Request.GET ? COPIES_OF_A_READ : COPIES_OF_A_WRITE;
    int count = count(bytes / (STREAM_BYTES + copies * valueBytes));
    return pressure(Math.min(count, 10), valueBytes, requests(request, count, patience), idleWatches());
  }

  private Pressure largeAnswers(Request request, Patience patience) {
    int valueBytes = between(500, 200_000);
    if (request == Request.PREV_KV_DELETE) {
      int keys = keys(bytes / COPIES_OF_A_WRITE, valueBytes);
      return pressure(keys, valueBytes, requests(request, between(1, 8), patience), idleWatches());
    }
    int keys = keys(Math.min(between(1_000_000, 80_000_000), bytes / COPIES_OF_A_WRITE), valueBytes);
    int count = count(bytes / COPIES_OF_A_READ / keys / (KEY_BYTES + valueBytes));
    return pressure(keys, valueBytes, requests(request, count, patience), idleWatches());
  }

  private Pressure impatient() {
    Patience patience = inTurn(List.of(Patience.DEADLINE, Patience.CANCEL, Patience.CLOSE));
    Request request = inTurn(List.of(Request.PUT, Request.GET, Request.TXN, Request.LIST, Request.SORTED_LIST));
    boolean isList = request == Request.LIST || request == Request.SORTED_LIST;
    return isList ? largeAnswers(request, patience) : burst(request, patience);
  }

  private enum WatchLoad {
    IDLE,
    PUTS,
    OLD_REVISIONS,
    DELETION
  }

  private Pressure watches() {
    WatchLoad load = inTurn(List.of(WatchLoad.values()));
    List<WatchOption> options = new ArrayList<>(List.of(WatchOption.values()));
    boolean hasOwnStreams = round / WatchLoad.values().length % 2 == 0;
    options.removeIf(
        option ->
            switch (option) {
              case OWN_STREAM -> !hasOwnStreams;
              case PREV_KV -> load != WatchLoad.DELETION && random.nextBoolean();
              case FRAGMENT -> random.nextBoolean();
            });
    int valueBytes = between(1_000, 50_000);
    int count = load == WatchLoad.DELETION ? between(1, 10) : between(20, 2_000);
    int copies = COPIES_OF_A_WRITE + count * (options.contains(WatchOption.PREV_KV) ? 2 : 1);
    // For each watch.
    int events = Math.min(keys(bytes / copies, valueBytes), EVENTS_MAX / count);
    return switch (load) {
      case IDLE ->
          pressure(
              10,
              valueBytes,
              requests(Request.TXN, 100, Patience.PATIENT),
              new Watches(count(bytes / WATCH_STREAM_BYTES), History.NONE, options));
      case PUTS ->
          pressure(
              10,
              valueBytes,
              requests(Request.PUT, events, Patience.PATIENT),
              new Watches(count, History.NEW, options));
      case OLD_REVISIONS ->
          pressure(
              events, valueBytes, requests(Request.PUT, 1, Patience.PATIENT), new Watches(count, History.OLD, options));
      case DELETION ->
          pressure(
              events,
              valueBytes,
              requests(Request.DELETE, 1, Patience.PATIENT),
              new Watches(count, History.NEW, options));
    };
  }

  /// They show whether requests end the watches of their client.
  private static Watches idleWatches() {
    return new Watches(100, History.NONE, List.of());
  }

  private Requests requests(Request request, int count, Patience patience) {
    return new Requests(request, count, patience, patience == Patience.PATIENT ? 0 : between(50, 1_000));
  }

  private Pressure pressure(int keys, int valueBytes, Requests requests, Watches watches) {
    int connections = inTurn(List.of(1, between(2, 64)));
    return new Pressure(kind, size, member, connections, keys, valueBytes, requests, watches);
  }

  private static int keys(double storedBytes, int valueBytes) {
    return count(Math.min(storedBytes, STORED_BYTES_MAX) / (KEY_BYTES + valueBytes));
  }

  private static int count(double wanted) {
    return Math.clamp((long) wanted, 1, COUNT_MAX);
  }

  /// Each order of magnitude is equally likely.
  private int between(int min, int max) {
    return (int) Math.round(min * Math.pow((double) max / min, random.nextDouble()));
  }

  /// The scenarios of a kind take each choice once, in a random order, and then begin again.
  private <T> T inTurn(List<T> choices) {
    List<T> order = new ArrayList<>(choices);
    Collections.shuffle(order, new SplittableRandom(orders.nextLong() + round / order.size()));
    return order.get(round % order.size());
  }
}
