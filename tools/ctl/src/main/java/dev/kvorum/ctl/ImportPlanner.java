package dev.kvorum.ctl;

import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Keys;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Txn;
import dev.kvorum.client.TxnResult;
import dev.kvorum.ctl.ImportEntries.Entry;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compares the entries of an import with the server's keys, and collects those that must be written.
final class ImportPlanner {
  private final Keys keys;
  private final ImportEntries shrinking;
  private final ImportEntries growing;
  private final @Nullable Output preview;
  private long added;
  private long unchanged;
  private long leased;
  private @Nullable Entry largest;

  /// @param shrinking gets the values that are not longer than the stored ones, and `growing` the other writes
  /// @param preview where to show each change; null for nowhere
  ImportPlanner(Keys keys, ImportEntries shrinking, ImportEntries growing, @Nullable Output preview) {
    this.keys = keys;
    this.shrinking = shrinking;
    this.growing = growing;
    this.preview = preview;
  }

  /// In the order in which to write them. If the result fits a quota, each step towards it does.
  List<ImportEntries> writes() {
    return List.of(shrinking, growing);
  }

  long writeCount() {
    return shrinking.size() + growing.size();
  }

  /// The largest write, or null if there is none.
  @Nullable Entry largest() {
    return largest;
  }

  String summary() {
    String leases = leased == 0 ? "" : " (" + leased + " with a lease, which stays)";
    return added + " added, " + (writeCount() - added) + " changed, " + unchanged + " unchanged" + leases;
  }

  /// Reads single keys, because the range between them can be large, or closed to the user.
  void compare(List<Entry> batch) throws ToolException, IOException {
    List<Operation<?>> gets = batch.stream().<Operation<?>>map(entry -> Get.of(KeyRange.of(entry.key()))).toList();
    TxnResult result = keys.run(new Txn(List.of(), gets, List.of()));
    for (int i = 0; i < batch.size(); i++) {
      compare(batch.get(i), result.got(i).first().orElse(null));
    }
  }

  private void compare(Entry entry, @Nullable KeyValue stored) throws ToolException, IOException {
    if (stored != null && stored.value().equals(entry.value())) {
      unchanged++;
      leased += stored.lease() == 0 ? 0 : 1;
      return;
    }
    if (stored != null && stored.lease() != 0) {
      throw entry.error("has a lease and another value; remove it from the file, or delete it from the server");
    }
    added += stored == null ? 1 : 0;
    boolean grows = stored == null || entry.value().size() > stored.value().size();
    (grows ? growing : shrinking).add(entry);
    if (largest == null || entry.requestBytes() > largest.requestBytes()) {
      largest = entry;
    }
    if (preview != null) {
      preview.text(stored == null ? "add " : "change ").line(ExportFormat.key(entry.key()));
      show(preview, stored == null ? List.of() : lines(stored.value()), lines(entry.value()));
    }
  }

  /// Null stands for a binary value.
  private static @Nullable List<String> lines(Bytes value) {
    String text = ExportFormat.textOrNull(value);
    return text == null ? null : List.of(text.split("\n", -1));
  }

  /// Shows the lines from the first difference to the last one.
  private static void show(Output out, @Nullable List<String> before, @Nullable List<String> after) {
    if (before == null || after == null) {
      out.line("  (binary)");
      return;
    }
    int shorter = Math.min(before.size(), after.size());
    int head = 0;
    while (head < shorter && before.get(head).equals(after.get(head))) {
      head++;
    }
    int tail = 0;
    while (head + tail < shorter && before.reversed().get(tail).equals(after.reversed().get(tail))) {
      tail++;
    }
    before.subList(head, before.size() - tail).forEach(line -> out.text("  - ").line(ExportFormat.quote(line)));
    after.subList(head, after.size() - tail).forEach(line -> out.text("  + ").line(ExportFormat.quote(line)));
  }
}
