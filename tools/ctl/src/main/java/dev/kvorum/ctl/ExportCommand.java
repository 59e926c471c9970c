package dev.kvorum.ctl;

import dev.kvorum.api.EtcdError;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Keys;
import dev.kvorum.client.RequestException;
import java.io.UncheckedIOException;
import java.util.Objects;

/// `export`: writes the keys of one revision to stdout. All that depends on the time of the export goes to stderr.
final class ExportCommand {
  private static final String INCOMPLETE = "the export is incomplete: ";

  private ExportCommand() {}

  static void run(Invocation call) throws ToolException {
    Get get = Get.of(KeyHistory.range(call)).atRevision(UndoCommands.revision(call, "rev"));
    try (Session session = TransferCommands.open(call);
        Etcd etcd = TransferCommands.client(call, session)) {
      try {
        export(call, etcd.keys().pages(get, pageKeys(etcd.keys(), get)));
      } catch (RequestException e) {
        ToolException failure = Recipe.failure(e);
        boolean isOvertaken = e.error() == EtcdError.COMPACTED && get.revision() == 0;
        String reason = isOvertaken ? "a compaction has removed its revision; repeat the command" : failure.text();
        throw new ToolException(session.logged(failure, failure.status()).status(), INCOMPLETE + reason);
      }
    } catch (UncheckedIOException e) {
      throw new ToolException(ExitStatus.IO, INCOMPLETE + Objects.requireNonNull(e.getCause()).getMessage());
    }
  }

  /// etcd may count all remaining keys for each page, so a large range gets larger pages. Other ranges keep small
  /// pages, because the server builds a whole response even if the values turn out to be large.
  private static int pageKeys(Keys keys, Get get) {
    return Math.clamp(keys.run(get.only(Get.Detail.COUNT)).count() / 100, 1_000, 10_000);
  }

  private static void export(Invocation call, Iterable<GetResult> pages) {
    boolean takesLeased = call.truth("with-leased");
    ExportFormat file = new ExportFormat(call.out());
    long revision = 0;
    long leased = 0;
    String firstLeased = "";
    for (GetResult page : pages) {
      revision = page.revision();
      for (KeyValue found : page.keyValues()) {
        if (found.lease() == 0 || takesLeased) {
          file.add(found.key(), found.value());
        } else if (leased++ == 0) {
          firstLeased = ExportFormat.key(found.key());
        }
      }
    }
    file.finish();
    call.err().line("Exported " + UndoDisplay.keyCount(file.size()) + " at revision " + revision);
    if (leased > 0) {
      call.err().text("Left out " + UndoDisplay.keyCount(leased) + " with a lease, such as " + firstLeased);
      call.err().line("; --with-leased exports them as permanent keys");
    }
  }
}
