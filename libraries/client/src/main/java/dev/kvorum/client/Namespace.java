package dev.kvorum.client;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A prefix that is added to the keys of requests and removed from the keys of responses, as in Go's package
/// `namespace`. The key that equals the prefix is outside, because its name would be empty.
record Namespace(Bytes prefix) {
  static final Namespace ROOT = new Namespace(Bytes.EMPTY);

  Namespace nested(Bytes inner) {
    return new Namespace(concat(inner));
  }

  /// Identifies a lock among the locks of all namespaces.
  String qualify(String name) {
    return concat(Bytes.of(name)).toString();
  }

  boolean contains(Bytes stored) {
    return stored.size() > prefix.size() && stored.startsWith(prefix);
  }

  private Bytes concat(Bytes key) {
    byte[] whole = Arrays.copyOf(prefix.array(), prefix.size() + key.size());
    System.arraycopy(key.array(), 0, whole, prefix.size(), key.size());
    return Bytes.wrap(whole);
  }

  /// An empty key stays empty, so that the server refuses it as it does without a namespace.
  private KeyRange add(KeyRange range) {
    if (range.key().isEmpty()) {
      return KeyRange.of(Bytes.EMPTY);
    }
    if (range.end().isEmpty()) {
      return KeyRange.of(concat(range.key()));
    }
    boolean isOpen = range.end().equals(KeyRange.all().end());
    return new KeyRange(concat(range.key()), isOpen ? KeyRange.prefix(prefix).end() : concat(range.end()));
  }

  /// In a watch, an empty key means the lowest key.
  WatchRequest addToWatch(WatchRequest request) {
    if (prefix.isEmpty()) {
      return request;
    }
    KeyRange range = request.range();
    return new WatchRequest(
        add(range.key().isEmpty() ? new KeyRange(KeyRange.all().key(), range.end()) : range), request.revision(),
        request.puts(), request.deletes(), request.tellsPrevious(), request.tellsProgress());
  }

  Operation<?> addTo(Operation<?> operation) {
    if (prefix.isEmpty()) {
      return operation;
    }
    if (operation instanceof Get get) {
      return new Get(
          add(get.range()), get.limit(), get.revision(), get.order(), get.isDescending(), get.detail(), get.window(),
          get.stale());
    }
    if (operation instanceof Put put) {
      return new Put(add(KeyRange.of(put.key())).key(), put.value(), put.lease(), put.tellsPrevious());
    }
    if (operation instanceof Delete delete) {
      return new Delete(add(delete.range()), delete.tellsPrevious());
    }
    Txn txn = (Txn) operation;
    List<Condition> conditions =
        txn.conditions().stream()
            .map(given -> new Condition(add(given.range()), given.subject(), given.relation(), given.operand()))
            .toList();
    return new Txn(conditions, addToAll(txn.success()), addToAll(txn.failure()));
  }

  private List<Operation<?>> addToAll(List<Operation<?>> operations) {
    return operations.stream().<Operation<?>>map(this::addTo).toList();
  }

  @SuppressWarnings("unchecked") // each result keeps its type
  <R extends Result> R removeFrom(R result) {
    if (prefix.isEmpty()) {
      return result;
    }
    if (result instanceof GetResult got) {
      return (R) new GetResult(got.revision(), removeFromAll(got.keyValues()), got.count(), got.more());
    }
    if (result instanceof PutResult put) {
      return (R) new PutResult(put.revision(), removeFromPrevious(put.previous()));
    }
    if (result instanceof DeleteResult deleted) {
      return (R) new DeleteResult(deleted.revision(), deleted.deleted(), removeFromAll(deleted.previous()));
    }
    TxnResult txn = (TxnResult) result;
    return (R) new TxnResult(txn.revision(), txn.succeeded(), txn.results().stream().map(this::removeFrom).toList());
  }

  WatchAnswer removeFromEvents(WatchAnswer answer) {
    if (prefix.isEmpty()) {
      return answer;
    }
    List<Event> events =
        answer.events().stream()
            .map(event -> new Event(event.kind(), remove(event.keyValue()), removeFromPrevious(event.previous())))
            .toList();
    return new WatchAnswer(
        answer.clusterId(), answer.revision(), answer.id(), answer.isCreated(), answer.isCanceled(),
        answer.compactRevision(), answer.cancelReason(), answer.isFragment(), events);
  }

  private List<KeyValue> removeFromAll(List<KeyValue> stored) {
    return stored.stream().map(this::remove).toList();
  }

  private @Nullable KeyValue removeFromPrevious(@Nullable KeyValue stored) {
    return stored == null ? null : remove(stored);
  }

  private KeyValue remove(KeyValue stored) {
    return new KeyValue(
        remove(stored.key()), stored.value(), stored.createRevision(), stored.modRevision(), stored.version(),
        stored.lease());
  }

  Bytes remove(Bytes stored) {
    return Bytes.wrap(Arrays.copyOfRange(stored.array(), prefix.size(), stored.size()));
  }
}
