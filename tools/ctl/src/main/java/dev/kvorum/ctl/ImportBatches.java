package dev.kvorum.ctl;

import dev.kvorum.api.EtcdError;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.ctl.ImportEntries.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Divides the entries of an import into transactions. A server does not publish its limits, so the first transaction
/// takes as much as the client can send, and each refusal lowers the limits.
final class ImportBatches {
  private static final int ETCD_DEFAULT_TXN_OPS = 128;

  private final Transaction transaction;
  private List<Entry> batch = new ArrayList<>();
  private long batchBytes;
  private int sizeMax = 10_000;
  private long bytesMax;

  interface Transaction {
    void run(List<Entry> batch) throws ToolException, IOException;
  }

  private ImportBatches(long bytesMax, Transaction transaction) {
    this.bytesMax = bytesMax;
    this.transaction = transaction;
  }

  static void run(List<ImportEntries> parts, long bytesMax, Transaction transaction) throws ToolException, IOException {
    ImportBatches batches = new ImportBatches(bytesMax, transaction);
    for (ImportEntries part : parts) {
      part.forEach(batches::add);
    }
    while (!batches.batch.isEmpty()) {
      batches.send();
    }
  }

  /// Whether a request or its response exceeds a limit of the client or the server.
  static boolean isTooLarge(NotDoneException refusal) {
    return refusal.error() == EtcdError.REQUEST_TOO_LARGE || refusal.text().contains("larger than max");
  }

  private void add(Entry entry) throws ToolException, IOException {
    while (!batch.isEmpty() && (batch.size() >= sizeMax || batchBytes + entry.requestBytes() > bytesMax)) {
      send();
    }
    batch.add(entry);
    batchBytes += entry.requestBytes();
  }

  /// After a refusal, the entries are added again under the lower limits, and some may remain unsent.
  private void send() throws ToolException, IOException {
    List<Entry> sent = batch;
    long sentBytes = batchBytes;
    batch = new ArrayList<>();
    batchBytes = 0;
    try {
      transaction.run(sent);
    } catch (NotDoneException e) {
      if (sent.size() > 1 && e.error() == EtcdError.TOO_MANY_OPS) {
        sizeMax = sent.size() > ETCD_DEFAULT_TXN_OPS ? ETCD_DEFAULT_TXN_OPS : sent.size() / 2;
      } else if (sent.size() > 1 && isTooLarge(e)) {
        bytesMax = sentBytes / 2;
      } else if (isTooLarge(e)) {
        throw sent.getFirst().error("has a value that is too large: " + e.text());
      } else {
        throw e;
      }
      for (Entry entry : sent) {
        add(entry);
      }
    }
  }
}
