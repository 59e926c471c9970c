package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/// One iteration of [Keys#pages]. A page can take several requests, for two reasons:
///
/// - A request can limit the number of keys, but not their size. So the first request is small, and the limit of each
///   later request follows from the size of the last response.
/// - etcd visits all keys of the requested range to count them, whatever the limit. Requesting the whole remainder for
///   each page takes quadratic time. So most requests end at an estimated key some pages ahead.
final class Pages implements Iterator<GetResult> {
  private static final long PAGE_BYTES = 8 << 20;
  private static final int FIRST_REQUEST_KEYS = 128;
  /// A smaller remainder is not worth the additional requests.
  private static final int COUNTED_KEYS_MAX = 4_096;

  private final Keys keys;
  private final Get get;
  private final int pageSize;

  /// Survives a failed request, so that [#next] can be called again.
  private final List<KeyValue> page = new ArrayList<>();
  private long pageBytes;
  /// Of the next request.
  private KeyRange range;
  private long requestKeys = FIRST_REQUEST_KEYS;
  /// Falls when a response exceeds a message limit.
  private long requestKeysMax = Long.MAX_VALUE;
  /// 0 before the first response.
  private long revision;
  private long count;
  private long keysRead;
  private boolean more = true;

  Pages(Keys keys, Get get, int pageSize) {
    this.keys = keys;
    this.get = get;
    this.pageSize = pageSize;
    this.range = get.range();
  }

  @Override
  public boolean hasNext() {
    return more && keysUntilLimit() > 0;
  }

  private long keysUntilLimit() {
    return get.limit() > 0 ? get.limit() - keysRead : Long.MAX_VALUE;
  }

  @Override
  public GetResult next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the last page has been read");
    }
    while (hasNext() && page.size() < pageSize && pageBytes < PAGE_BYTES) {
      add(read());
    }
    GetResult result = new GetResult(revision, page, count, more);
    page.clear();
    pageBytes = 0;
    return result;
  }

  private GetResult read() {
    while (true) {
      long limit = Math.min(Math.min(requestKeys, requestKeysMax), Math.min(pageSize - page.size(), keysUntilLimit()));
      try {
        return revision == 0
            ? keys.run(get.limit(limit))
            : keys.readAt(revision, Get.of(range).only(get.detail()).within(get.window()).limit(limit));
      } catch (NotDoneException e) {
        if (limit == 1 || e.code() != GrpcCode.RESOURCE_EXHAUSTED || !e.text().contains("larger than max")) {
          throw e;
        }
        requestKeysMax = limit / 2;
      }
    }
  }

  private void add(GetResult response) {
    if (revision == 0) {
      revision = get.revision() > 0 ? get.revision() : response.revision();
      count = response.count();
    }
    List<KeyValue> found = response.keyValues();
    long bytes = 0;
    for (KeyValue keyValue : found) {
      bytes += keyValue.key().size() + (long) keyValue.value().size();
    }
    page.addAll(found);
    pageBytes += bytes;
    keysRead += found.size();
    if (bytes > 0) {
      requestKeys = 1 + PAGE_BYTES * found.size() / bytes;
    }
    if (response.more() && !found.isEmpty()) {
      Bytes last = found.get(found.size() - 1).key();
      boolean narrows = response.count() > Math.max(COUNTED_KEYS_MAX, 4L * pageSize) && page.size() == pageSize
          && get.window().equals(Get.Window.ANY); // the count ignores a window, so it would not show the last page
      Bytes next = Bytes.wrap(Arrays.copyOf(last.array(), last.size() + 1));
      range = new KeyRange(next, narrows ? nearerEnd(page.get(0).key(), last) : range.end());
    } else {
      more = !range.end().equals(get.range().end()) && keysRead < count;
      range = new KeyRange(range.end(), get.range().end());
    }
  }

  /// The end of a prefix that is one byte shorter than the common prefix of a page, if the range reaches that far.
  private Bytes nearerEnd(Bytes first, Bytes last) {
    int length = Math.max(0, Arrays.mismatch(first.array(), last.array()) - 1);
    Bytes end = KeyRange.prefix(Bytes.wrap(Arrays.copyOf(last.array(), length))).end();
    return end.compareTo(last) > 0 && range.contains(end) ? end : range.end();
  }
}
