package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;

import dev.kvorum.testing.Arguments;
import java.util.List;

/// A load that needs much memory, or has clients on slow links. All its clients use one member: they open the watches,
/// and then send all requests at once. [Pressures] draws it, and [Crowd] runs it.
///
/// @param connections share the watches and the requests evenly
/// @param keys how many are stored beforehand. The requests use only these
/// @param valueBytes of each stored or written value
record Pressure(int connections, int keys, int valueBytes, Requests requests, Watches watches, SlowClients slow) {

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
    FRAGMENT,
    /// Names the next revision, as a watch after a list does.
    FROM_REVISION
  }

  record Watches(int count, History history, List<WatchOption> options) {}

  enum SlowUse {
    READ,
    WATCH,
    UPLOAD
  }

  /// Further clients, each on a link of its own. Readers and uploaders repeat the crowd's request. Beside them, the
  /// crowd sends five requests a second. Beside watchers, a request lasts until a fast watcher has its event.
  record SlowClients(SlowUse use, int count, int bytesPerSecond) {
    static final SlowClients NONE = new SlowClients(SlowUse.READ, 0, 0);
  }

  /// For `crowd.go`, without spaces.
  String json(String endpoint) {
    return """
        {"Endpoint": "%s", "Connections": %d, "Keys": %d, "ValueBytes": %d,
         "Request": "%s", "Requests": %d, "Patience": "%s", "PatienceMillis": %d,
         "Watches": %d, "History": "%s", "WatchOptions": %s,
         "SlowUse": "%s", "SlowClients": %d, "SlowBytesPerSecond": %d}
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
            watches.options.stream().map(option -> '"' + word(option) + '"').toList(),
            word(slow.use),
            slow.count,
            slow.bytesPerSecond)
        .replaceAll("\\s", "");
  }

  @Override
  public String toString() {
    String giveUp = " (%s after %d ms)".formatted(word(requests.patience), requests.patienceMillis);
    String slowClients = "; %d clients %s at %d bytes/s".formatted(slow.count, word(slow.use), slow.bytesPerSecond);
    return "%d connections, %d keys of %d bytes, %d x %s%s, %d watches of %s events %s%s"
        .formatted(
            connections,
            keys,
            valueBytes,
            requests.count,
            word(requests.request),
            requests.patience == Patience.PATIENT ? "" : giveUp,
            watches.count,
            watches.history == History.NONE ? "no" : word(watches.history),
            watches.options.stream().map(Arguments::word).toList(),
            slow.count == 0 ? "" : slowClients);
  }
}
