package dev.kvorum.node.call;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The streams that are being served. Thread-safe.
///
/// A stopping server ends each stream with a status that makes the client try another member. A closed connection would
/// look like a cancellation, which ends a watch permanently.
///
/// A watch on an isolated member would be silent for ever. So the streams of clients that require a leader are also
/// ended when the member has had no leader for some time.
final class OpenStreams {
  private final Set<ServedCall<?>> open = ConcurrentHashMap.newKeySet();
  private final Set<ServedCall<?>> requiringLeader = ConcurrentHashMap.newKeySet();
  private volatile @Nullable EtcdException ending;

  /// Ends `stream` at once if the server is already stopping.
  void add(ServedCall<?> stream, boolean requiresLeader) {
    open.add(stream);
    if (requiresLeader) {
      requiringLeader.add(stream);
    }
    EtcdException why = ending;
    if (why != null) {
      stream.refuse(why);
    }
  }

  /// The response has started, and the rest of it needs no leader.
  void responseStarted(ServedCall<?> stream) {
    requiringLeader.remove(stream);
  }

  void remove(ServedCall<?> stream) {
    open.remove(stream);
    requiringLeader.remove(stream);
  }

  void leaderLost() {
    requiringLeader.forEach(stream -> stream.refuse(EtcdException.of(EtcdError.NO_LEADER)));
  }

  /// Ends the present streams and all later ones.
  void endAll(EtcdException why) {
    ending = why;
    open.forEach(stream -> stream.refuse(why));
  }
}
