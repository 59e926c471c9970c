package dev.kvorum.ctl;

import dev.kvorum.api.EtcdError;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Get;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Keys;
import dev.kvorum.client.NotDoneException;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Reads the keys of a range at one revision from the server, page by page.
final class ServerKeys implements KeyCursor.Source {
  private static final int PAGE_KEYS = 1_000;

  private final long revision;
  private final Iterator<GetResult> pages;
  private Iterator<KeyValue> page = Collections.emptyIterator();

  /// @param revision 0 for the current one
  ServerKeys(Keys keys, KeyRange range, long revision) {
    this.revision = revision;
    this.pages = keys.pages(Get.of(range).atRevision(revision), PAGE_KEYS).iterator();
  }

  @Override
  public @Nullable KeyValue next() throws ToolException {
    try {
      while (!page.hasNext() && pages.hasNext()) {
        page = pages.next().keyValues().iterator();
      }
      return page.hasNext() ? page.next() : null;
    } catch (NotDoneException e) {
      if (e.error() != EtcdError.COMPACTED) {
        throw e;
      }
      throw new ToolException(
          ExitStatus.ERROR,
          revision == 0
              ? "a compaction has interrupted the reading of the current keys; repeat the command"
              : "the server has compacted revision " + revision + "; give --backup-url with a backup that covers it");
    }
  }
}
