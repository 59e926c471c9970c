package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;

import dev.kvorum.testing.Arguments;
import java.util.List;

/// A load that needs much memory. All its clients use one member: they open the watches, and then send all requests at
/// once. [PressureScenarios] draws it, and [Crowd] runs it.
///
/// @param connections share the watches and the requests evenly
/// @param keys how many are stored beforehand. The requests use only these
/// @param valueBytes of each stored or written value
record Pressure(
    Kind kind, Size size, int member, int connections, int keys, int valueBytes, Requests requests, Watches watches) {

  enum Kind {
    BURSTS,
    LARGE_ANSWERS,
    WATCHES,
    IMPATIENT
  }

  /// What etcd is estimated to need, as a share of the memory limit. The judge uses only the measured memory.
  enum Size {
    WITHIN(0.05, 0.3),
    NEAR(0.4, 0.9),
    BEYOND(1.3, 2.2);

    final double shareMin;
    final double shareMax;

    Size(double shareMin, double shareMax) {
      this.shareMin = shareMin;
      this.shareMax = shareMax;
    }
  }

  /// The first three use one key. The next three read all keys. The deletions divide the keys among them.
  enum Request {
    PUT,
    GET,
    TXN,
    LIST,
    SORTED_LIST,
    READ_ONLY_TXN,
    DELETE,
    PREV_KV_DELETE
  }

  /// How a client gives up. A patient client sends its requests once, and the others repeat them for 8 s.
  enum Patience {
    PATIENT,
    DEADLINE,
    CANCEL,
    CLOSE
  }

  /// @param patienceMillis when an impatient client gives up
  record Requests(Request request, int count, Patience patience, int patienceMillis) {}

  /// What a watch gets before one last event: nothing, the events of the requests, or also those of the stored keys.
  enum History {
    NONE,
    NEW,
    OLD
  }

  enum WatchOption {
    OWN_STREAM,
    PREV_KV,
    FRAGMENT
  }

  record Watches(int count, History history, List<WatchOption> options) {}

  /// For `crowd.go`, without spaces.
  String json(String endpoint) {
    return """
        {"Endpoint": "%s", "Connections": %d, "Keys": %d, "ValueBytes": %d,
         "Request": "%s", "Requests": %d, "Patience": "%s", "PatienceMillis": %d,
         "Watches": %d, "History": "%s", "WatchOptions": %s}
        """
        .formatted(
            endpoint,
            connections,
            keys,
            valueBytes,
            word(requests.request),
            requests.count,
            word(requests.patience),
            requests.patienceMillis,
            watches.count,
            word(watches.history),
            watches.options.stream().map(option -> '"' + word(option) + '"').toList())
        .replaceAll("\\s", "");
  }

  @Override
  public String toString() {
    String giveUp = " (%s after %d ms)".formatted(word(requests.patience), requests.patienceMillis);
    return "%s, %s, at m%d: %d connections, %d keys of %d bytes, %d x %s%s, %d watches of %s events %s"
        .formatted(
            word(kind),
            word(size),
            member,
            connections,
            keys,
            valueBytes,
            requests.count,
            word(requests.request),
            requests.patience == Patience.PATIENT ? "" : giveUp,
            watches.count,
            watches.history == History.NONE ? "no" : word(watches.history),
            watches.options.stream().map(Arguments::word).toList());
  }
}
