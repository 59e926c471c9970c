package dev.kvorum.interop.trial;

import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.client.Watching;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.sim.model.Kv;
import dev.kvorum.sim.model.Operation;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.util.Arrays;
import java.util.List;

/// Numbers the changes of one prefix from 2 on, as if the store had no other keys. The [Verdict] needs a history that
/// begins with an empty store and explains each revision.
final class PrefixRevisions {
  /// The revisions at which the prefix has changed, in order.
  private final long[] changes;

  private PrefixRevisions(long[] changes) {
    this.changes = changes;
  }

  /// @param operations on the keys of a prefix that had none before
  /// @param watchings of that prefix
  /// @param end the revision of the last acknowledged write. Later events are of writes without an answer
  /// @throws Finding.Found when a promise was broken
  static Verdict judge(List<Operation> operations, List<Watching> watchings, long end) {
    PrefixRevisions revisions =
        new PrefixRevisions(
            watchings.getFirst().streams().stream()
                .flatMap(stream -> stream.responses().stream())
                .flatMap(response -> response.getEventsList().stream())
                .mapToLong(event -> event.getKv().getModRevision())
                .filter(revision -> revision <= end)
                .distinct()
                .sorted()
                .toArray());
    return Verdict.of(
        operations.stream().map(revisions::of).toList(),
        watchings.stream().map(watching -> revisions.of(watching, end)).toList(),
        List.of(),
        revisions.state(end));
  }

  /// The number of the last change up to `revision`, or 1. The revision 0, which stands for none, stays.
  private long state(long revision) {
    int index = Arrays.binarySearch(changes, revision);
    return revision == 0 ? 0 : index >= 0 ? index + 2 : -index;
  }

  /// The same for a revision at which the prefix must have changed.
  private long change(long revision) {
    if (revision != 0 && Arrays.binarySearch(changes, revision) < 0) {
      throw new Finding.Found("watch is whole", "the first watcher has no event of revision " + revision);
    }
    return state(revision);
  }

  private Operation of(Operation operation) {
    Request request =
        operation.request() instanceof Request.Txn txn
            ? new Request.Txn(txn.compares().stream().map(this::of).toList(), txn.success(), txn.failure())
            : operation.request();
    Answer answer = operation.answer() == null ? null : of(operation.answer());
    return new Operation(operation.client(), request, operation.invokedNanos(), operation.returnedNanos(), answer);
  }

  /// @param compare of a key's revision
  private Compare of(Compare compare) {
    long number = change(compare.number());
    return new Compare(compare.result(), compare.target(), compare.key(), compare.rangeEnd(), number, compare.value());
  }

  private Answer of(Answer answer) {
    long revision = state(answer.revision());
    return switch (answer) {
      case Answer.Ranged range ->
          new Answer.Ranged(revision, range.kvs().stream().map(this::of).toList(), range.more(), range.count());
      case Answer.Put put -> new Answer.Put(change(put.revision()), put.previous());
      case Answer.Deleted delete -> new Answer.Deleted(revision, delete.deleted(), delete.previous());
      case Answer.Txn txn -> new Answer.Txn(revision, txn.succeeded(), txn.answers().stream().map(this::of).toList());
      default -> throw new IllegalArgumentException("no client of a window gets " + answer);
    };
  }

  private Kv of(Kv kv) {
    return new Kv(kv.key(), kv.value(), change(kv.create()), change(kv.mod()), kv.version(), kv.lease());
  }

  private Watching of(Watching watching, long end) {
    Watching renumbered = new Watching(watching.name(), watching.key(), watching.end(), false, false, false, false, 2);
    for (Watching.Stream stream : watching.streams()) {
      Watching.Stream copy = new Watching.Stream(stream.member(), state(stream.from() - 1) + 1);
      renumbered.streams().add(copy);
      for (WatchResponse response : stream.responses()) {
        WatchResponse.Builder builder = response.toBuilder().clearEvents();
        builder.getHeaderBuilder().setRevision(state(response.getHeader().getRevision()));
        for (var event : response.getEventsList()) {
          var kv = event.getKv();
          if (kv.getModRevision() <= end) {
            builder.addEventsBuilder().mergeFrom(event).getKvBuilder()
                .setCreateRevision(change(kv.getCreateRevision()))
                .setModRevision(change(kv.getModRevision()));
          }
        }
        copy.responses().add(builder.build());
      }
    }
    return renumbered;
  }
}
