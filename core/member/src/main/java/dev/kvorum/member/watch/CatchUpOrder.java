package dev.kvorum.member.watch;

import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.FairOrder;
import dev.kvorum.member.request.Fairness;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Chooses the watchers for a pass of [CatchUp]. Owned by the watch loop.
///
/// A pass begins at the lowest cursor of its watchers. Beginning with the watchers that are furthest behind reads the
/// history only once for all, but a client that keeps watching from old revisions would then hold up the others for
/// ever. So every second pass begins at the cursor of one connection, and the connections take turns in a [FairOrder].
final class CatchUpOrder {
  private static final int WATCHERS_PER_PASS_MAX = 512;

  private final Fairness fairness;
  private final int revisionsPerPass;
  private final FairOrder<ClientId> turns = new FairOrder<>(0);
  private final Set<ClientId> inTurns = new HashSet<>();
  private boolean wasTurn;

  CatchUpOrder(Fairness fairness, int revisionsPerPass) {
    this.fairness = fairness;
    this.revisionsPerPass = revisionsPerPass;
  }

  /// @param ready not empty; those that were served longest ago come first
  List<Watcher> choose(List<Watcher> ready, long revision) {
    wasTurn = !wasTurn && fairness.isEnabled();
    if (!wasTurn) {
      return first(ready.stream());
    }
    Map<ClientId, List<Watcher>> byConnection = new LinkedHashMap<>();
    ready.forEach(watcher -> byConnection.computeIfAbsent(clientOf(watcher), id -> new ArrayList<>()).add(watcher));
    List<Watcher> own = first(nextTurn(byConnection, revision).stream());
    long from = lowestCursor(own);
    Stream<Watcher> near = ready.stream().filter(one -> one.cursor() >= from && one.cursor() < from + revisionsPerPass);
    return first(Stream.concat(own.stream(), near).distinct());
  }

  /// A pass costs as much as it has to read, so a connection that is only a little behind comes first.
  private List<Watcher> nextTurn(Map<ClientId, List<Watcher>> byConnection, long revision) {
    byConnection.forEach(
        (client, watchers) -> {
          if (inTurns.add(client)) {
            turns.add(client, client, Math.clamp(revision - lowestCursor(watchers) + 1, 1, revisionsPerPass));
          }
        });
    List<Watcher> next = null;
    while (next == null) {
      ClientId client = turns.remove();
      inTurns.remove(client);
      next = byConnection.get(client);
    }
    return next;
  }

  private static ClientId clientOf(Watcher watcher) {
    ClientId stream = watcher.session.client;
    return watcher.user.isEmpty() ? stream : new ClientId(watcher.user, stream.connection());
  }

  static long lowestCursor(List<Watcher> watchers) {
    return watchers.stream().mapToLong(Watcher::cursor).min().orElseThrow();
  }

  private static List<Watcher> first(Stream<Watcher> watchers) {
    return watchers.limit(WATCHERS_PER_PASS_MAX).toList();
  }
}
