package dev.kvorum.interop.trial;

import dev.kvorum.api.etcdserverpb.HashKVResponse;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.env.Bytes;
import dev.kvorum.rig.Cluster;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.client.Memory;
import dev.kvorum.sim.client.Memory.KeyHash;
import dev.kvorum.sim.client.Watching;
import dev.kvorum.sim.judge.Judges;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.sim.model.Change;
import dev.kvorum.sim.model.Known;
import dev.kvorum.sim.model.Kv;
import dev.kvorum.sim.model.Operation;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// That a cluster has kept its promises, and how much there was to judge.
///
/// The watched history comes first: it must be whole, and hold every acknowledged write. It also tells which of the
/// writes without an answer were done, which keeps the simulator's judges from guessing. These then look for one order
/// of all operations that explains each answer, and hold watchers and hashes against it.
///
/// @param acknowledged operations that were answered
/// @param open writes that were not
record Verdict(int acknowledged, int open, long revision) {
  /// @param operations with an answer at `revision`, because the order ends with the last answered operation
  /// @param watchings of all keys from the beginning to `revision`, the last
  /// @throws Finding.Found when a promise was broken
  static Verdict of(List<Operation> operations, List<Watching> watchings, List<KeyHash> hashes, long revision) {
    Map<Long, List<Change>> changes = changes(watchings.getFirst());
    for (long at = 2; at <= revision; at++) {
      if (!changes.containsKey(at)) {
        throw new Finding.Found("watch is whole", "nobody was told of revision " + at + " of " + revision);
      }
    }
    Set<Bytes> written = new HashSet<>();
    for (List<Change> made : changes.values()) {
      made.stream().map(Change::after).filter(Objects::nonNull).forEach(kv -> written.add(kv.value()));
    }
    Memory memory = new Memory();
    int acknowledged = 0;
    for (Operation operation : operations) {
      Bytes value = value(operation);
      boolean isDone = value == null || written.contains(value);
      if (operation.isKnown() && !isDone) {
        throw new Finding.Found("nothing acknowledged is lost", operation + "\n    but no watcher was told of it");
      }
      if (isDone) {
        memory.operations().add(operation);
      }
      acknowledged += operation.isKnown() ? 1 : 0;
    }
    memory.watches().addAll(watchings);
    memory.hashes().addAll(hashes);
    new Judges(memory, 0, new Known(changes, null), Map.of(), (from, to) -> 0).judge();
    return new Verdict(acknowledged, operations.size() - acknowledged, revision);
  }

  /// The HashKV of each member at `revision`, for the model. They must be equal.
  static List<KeyHash> equalHashes(Cluster cluster, long revision) {
    List<KeyHash> hashes = new ArrayList<>();
    for (var member : cluster.requireEqualHashes(revision).entrySet()) {
      HashKVResponse hash = member.getValue();
      String name = member.getKey().toString();
      hashes.add(new KeyHash(name, hash.getHashRevision(), hash.getCompactRevision(), hash.getHash()));
    }
    return hashes;
  }

  /// What each revision did, as a watcher was told.
  private static Map<Long, List<Change>> changes(Watching watching) {
    Map<Long, List<Change>> changes = new TreeMap<>();
    Map<Bytes, Kv> keys = new HashMap<>();
    for (Watching.Stream stream : watching.streams()) {
      for (WatchResponse response : stream.responses()) {
        for (Event event : response.getEventsList()) {
          Kv kv = Kv.of(event.getKv());
          Kv after = event.getType() == Event.EventType.DELETE ? null : kv;
          Kv before = after == null ? keys.remove(kv.key()) : keys.put(kv.key(), after);
          changes.computeIfAbsent(kv.mod(), _ -> new ArrayList<>()).add(new Change(kv.mod(), kv.key(), after, before));
        }
      }
    }
    return changes;
  }

  /// The value that an operation has written, or would have if it was done; null when it writes none.
  private static @Nullable Bytes value(Operation operation) {
    return switch (operation.request()) {
      case Request.Put put -> put.value();
      case Request.Txn txn when !(operation.answer() instanceof Answer.Txn told) || told.succeeded() ->
          txn.success().getFirst() instanceof Request.Put put ? put.value() : null;
      default -> null;
    };
  }

  @Override
  public String toString() {
    return "%,d operations in one order up to revision %,d, %,d left open, members equal"
        .formatted(acknowledged, revision, open);
  }
}
