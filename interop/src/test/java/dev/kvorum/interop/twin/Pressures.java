package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Pressure.History;
import dev.kvorum.interop.twin.Pressure.Patience;
import dev.kvorum.interop.twin.Pressure.Request;
import dev.kvorum.interop.twin.Pressure.Requests;
import dev.kvorum.interop.twin.Pressure.SlowClients;
import dev.kvorum.interop.twin.Pressure.SlowUse;
import dev.kvorum.interop.twin.Pressure.WatchOption;
import dev.kvorum.interop.twin.Pressure.Watches;
import java.util.ArrayList;
import java.util.List;

/// Draws the [Pressure] of one scenario. Most counts are the drawn memory, divided by an estimate of what etcd needs
/// for one request or watch. The judge uses only the measured memory.
final class Pressures {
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
  private static final int MEBIBYTES_MAX = 1_024;

  /// A reverse proxy passes only some of the streams at a time, and nginx takes a connection for each.
  private static final int PROXIED_COUNT_MAX = 3_000;

  private static final Watches IDLE_WATCHES = new Watches(100, History.NONE, List.of());
  private static final List<Request> WRITES = List.of(Request.PUT, Request.TXN);
  private static final List<Request> LISTS = List.of(Request.LIST, Request.SORTED_LIST, Request.READ_ONLY_TXN);

  private final Dice dice;
  private final Setting setting;
  private final int connections;
  /// What etcd is to need: little, nearly the limit, or more than the limit.
  private final double bytes;

  Pressures(Dice dice, Setting setting) {
    this.dice = dice;
    this.setting = setting;
    connections = dice.inTurn(List.of(1, dice.between(2, 64)));
    int percent =
        dice.inTurn(List.of(dice.between(5, 30), dice.between(40, 90), dice.between(40, 90), dice.between(130, 220)));
    int limit = setting.allows((long) MEBIBYTES_MAX << 20) ? MEBIBYTES_MAX : setting.memoryMebibytes();
    bytes = Math.min(limit * percent / 100.0, 1.2 * MEBIBYTES_MAX) * (1 << 20);
  }

  Pressure draw(Family family) {
    return switch (family) {
      case BURSTS -> burst(dice.inTurn(List.of(Request.PUT, Request.GET, Request.TXN)), Patience.PATIENT);
      case LARGE_ANSWERS -> {
        List<Request> requests = new ArrayList<>(LISTS);
        requests.add(Request.PREV_KV_DELETE);
        yield largeAnswers(dice.inTurn(requests), Patience.PATIENT);
      }
      case WATCHES -> watches();
      case IMPATIENT -> impatient();
      case SLOW_READERS -> {
        int valueBytes = dice.between(500, 50_000);
        yield slow(SlowUse.READ, keys(dice.between(2_000_000, 5_000_000), valueBytes), valueBytes);
      }
      case SLOW_WATCHERS -> slow(SlowUse.WATCH, 1, dice.between(200_000, 600_000));
      case SLOW_UPLOADERS -> slow(SlowUse.UPLOAD, 10, dice.between(300_000, 1_400_000));
      case WRITES_ON_SLOW_DISKS -> largeWrites(connections, dice.between(70, 120));
      case PROXIED_WRITES -> largeWrites(1, dice.between(16, 32));
      case PROXIED_ANSWERS -> {
        int valueBytes = dice.between(2_000, 100_000);
        int count = dice.between(5, 12);
        // etcd's proxy takes about three times the size of the answers.
        int keys = keys(0.25 * setting.memoryMebibytes() * (1 << 20) / count, valueBytes);
        yield pressure(count, keys, valueBytes, patient(dice.inTurn(LISTS), count), IDLE_WATCHES);
      }
      case PROXIED_WATCHES -> {
        int count = dice.between(16_000, COUNT_MAX);
        Watches watches = new Watches(count, History.NONE, List.of(WatchOption.FROM_REVISION));
        yield pressure(dice.between(8, 32), 10, 100, patient(Request.TXN, 100), watches);
      }
      case FAULT, PLANNED_STOP, FAILOVER -> throw new IllegalArgumentException(family + " has no pressure");
    };
  }

  private Pressure burst(Request request, Patience patience) {
    int valueBytes =
        dice.inTurn(List.of(dice.between(10, 1_000), dice.between(2_000, 50_000), dice.between(100_000, 1_400_000)));
    int copies = request == Request.GET ? COPIES_OF_A_READ : COPIES_OF_A_WRITE;
    int count = count(bytes / (STREAM_BYTES + copies * valueBytes));
    return pressure(connections, Math.min(count, 10), valueBytes, requests(request, count, patience), IDLE_WATCHES);
  }

  private Pressure largeWrites(int sharedConnections, int count) {
    int valueBytes = dice.between(700_000, 1_200_000);
    return pressure(sharedConnections, 10, valueBytes, patient(dice.inTurn(WRITES), count), IDLE_WATCHES);
  }

  private Pressure largeAnswers(Request request, Patience patience) {
    int valueBytes = dice.between(500, 200_000);
    if (request == Request.PREV_KV_DELETE) {
      int keys = keys(bytes / COPIES_OF_A_WRITE, valueBytes);
      return pressure(connections, keys, valueBytes, requests(request, dice.between(1, 8), patience), IDLE_WATCHES);
    }
    int keys = keys(Math.min(dice.between(1_000_000, 80_000_000), bytes / COPIES_OF_A_WRITE), valueBytes);
    int count = count(bytes / COPIES_OF_A_READ / keys / (KEY_BYTES + valueBytes));
    return pressure(connections, keys, valueBytes, requests(request, count, patience), IDLE_WATCHES);
  }

  private Pressure impatient() {
    Patience patience = dice.inTurn(List.of(Patience.DEADLINE, Patience.CANCEL, Patience.CLOSE));
    Request request = dice.inTurn(List.of(Request.PUT, Request.GET, Request.TXN, Request.LIST, Request.SORTED_LIST));
    return LISTS.contains(request) ? largeAnswers(request, patience) : burst(request, patience);
  }

  private Pressure slow(SlowUse use, int keys, int valueBytes) {
    SlowClients slow = new SlowClients(use, dice.between(12, 32), dice.between(30_000, 200_000));
    Request request = use == SlowUse.READ ? Request.LIST : Request.PUT;
    return new Pressure(1, keys, valueBytes, patient(request, 25), IDLE_WATCHES, slow);
  }

  private enum WatchLoad {
    IDLE,
    PUTS,
    OLD_REVISIONS,
    DELETION
  }

  private Pressure watches() {
    WatchLoad load = dice.inTurn(List.of(WatchLoad.values()));
    // The streams of the watches would leave a reverse proxy none for the requests.
    boolean hasOwnStreams = dice.inTurn(List.of(true, false)) && !setting.route().isReverseProxy();
    List<WatchOption> options = new ArrayList<>(List.of(WatchOption.values()));
    options.removeIf(
        option ->
            switch (option) {
              case OWN_STREAM -> !hasOwnStreams;
              case PREV_KV -> load != WatchLoad.DELETION && dice.flip();
              case FRAGMENT -> dice.flip();
              case FROM_REVISION -> load == WatchLoad.OLD_REVISIONS || dice.flip();
            });
    int valueBytes = dice.between(1_000, 50_000);
    int count = load == WatchLoad.DELETION ? dice.between(1, 10) : dice.between(20, 2_000);
    int copies = COPIES_OF_A_WRITE + count * (options.contains(WatchOption.PREV_KV) ? 2 : 1);
    // For each watch.
    int events = Math.min(keys(bytes / copies, valueBytes), EVENTS_MAX / count);
    Watches busy = new Watches(count, load == WatchLoad.OLD_REVISIONS ? History.OLD : History.NEW, options);
    Watches idle = new Watches(count(bytes / WATCH_STREAM_BYTES), History.NONE, options);
    return switch (load) {
      case IDLE -> pressure(connections, 10, valueBytes, patient(Request.TXN, 100), idle);
      case PUTS -> pressure(connections, 10, valueBytes, patient(Request.PUT, events), busy);
      case OLD_REVISIONS -> pressure(connections, events, valueBytes, patient(Request.PUT, 1), busy);
      case DELETION -> pressure(connections, events, valueBytes, patient(Request.DELETE, 1), busy);
    };
  }

  private Requests patient(Request request, int count) {
    return requests(request, count, Patience.PATIENT);
  }

  private Requests requests(Request request, int count, Patience patience) {
    int passing = setting.route().isReverseProxy() ? Math.min(count, PROXIED_COUNT_MAX) : count;
    return new Requests(request, passing, patience, patience == Patience.PATIENT ? 0 : dice.between(50, 1_000));
  }

  private static Pressure pressure(int connections, int keys, int valueBytes, Requests requests, Watches watches) {
    return new Pressure(connections, keys, valueBytes, requests, watches, SlowClients.NONE);
  }

  private static int keys(double storedBytes, int valueBytes) {
    return count(Math.min(storedBytes, STORED_BYTES_MAX) / (KEY_BYTES + valueBytes));
  }

  private static int count(double wanted) {
    return Math.clamp((long) wanted, 1, COUNT_MAX);
  }
}
