package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Condition;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Keys;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.client.UnknownOutcomeException;
import dev.kvorum.ctl.ImportEntries.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Writes the entries of an import, on the condition that their keys have no lease.
final class ImportWriter {
  /// No server is expected to have a lower `--max-request-bytes`.
  private static final int SAFE_BYTES = 16 << 10;

  private final Keys keys;
  private final AtomicLong written = new AtomicLong();
  private int unconfirmed;

  ImportWriter(Keys keys) {
    this.keys = keys;
  }

  /// For any thread.
  long written() {
    return written.get();
  }

  /// The keys of a transaction that has failed without a response.
  int unconfirmed() {
    return unconfirmed;
  }

  /// Asks the server whether it accepts the size of the entry, with a transaction whose condition never holds.
  void requireFit(@Nullable Entry entry) throws ToolException {
    if (entry == null || entry.requestBytes() <= SAFE_BYTES) {
      return;
    }
    Condition never = new Condition(KeyRange.of(entry.key()), Condition.Subject.VERSION, Condition.Relation.LESS, 0L);
    try {
      keys.repeating().run(Txn.when(never).then(Put.of(entry.key(), entry.value())));
    } catch (NotDoneException e) {
      // The size is checked first. Other refusals are ignored, because a dry run needs no write permission.
      if (ImportBatches.isTooLarge(e)) {
        throw entry.error("has a value that is too large: " + e.text());
      }
    }
  }

  void write(List<Entry> batch) throws ToolException {
    List<Condition> conditions = new ArrayList<>();
    List<Operation<?>> puts = new ArrayList<>();
    for (Entry entry : batch) {
      conditions.add(new Condition(KeyRange.of(entry.key()), Condition.Subject.LEASE, Condition.Relation.EQUAL, 0L));
      puts.add(Put.of(entry.key(), entry.value()));
    }
    try {
      if (!keys.repeating().run(new Txn(conditions, puts, List.of())).succeeded()) {
        throw new ToolException(ExitStatus.ERROR, "a key of the file has got a lease during the import");
      }
    } catch (UnknownOutcomeException e) {
      unconfirmed = batch.size();
      throw e;
    }
    written.addAndGet(batch.size());
  }
}
