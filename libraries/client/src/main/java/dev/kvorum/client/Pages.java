package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/// One iteration of [Keys#pages]. A page can take several requests, for two reasons:
///
/// - A request can limit the number of keys, but not their size. So the first request is small, and the limit of each
///   later request follows from the size of the last response.
/// - Most requests end before the range does, at a key that [PageRanges] chooses.
final class Pages implements Iterator<GetResult> {
  private static final long PAGE_BYTES = 8 << 20;
  private static final int FIRST_REQUEST_KEYS = 128;

  private final Keys keys;
  private final Get get;
  private final int pageSize;
  private final PageRanges ranges;

  /// Survives a failed request, so that [#next] can be called again.
  private final List<KeyValue> page = new ArrayList<>();
  private long pageBytes;
  private long requestKeys = FIRST_REQUEST_KEYS;
  /// Falls when a response exceeds a message limit.
  private long requestKeysMax = Long.MAX_VALUE;
  /// 0 before the first response.
  private long revision;
  private long count;
  private boolean more = true;

  Pages(Keys keys, Get get, int pageSize) {
    this.keys = keys;
    this.get = get;
    this.pageSize = pageSize;
    this.ranges = new PageRanges(get, pageSize);
  }

  @Override
  public boolean hasNext() {
    return more && keysUntilLimit() > 0;
  }

  private long keysUntilLimit() {
    return get.limit() > 0 ? get.limit() - ranges.keysRead() : Long.MAX_VALUE;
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
            : keys.readAt(revision, Get.of(ranges.next()).only(get.detail()).within(get.window()).limit(limit));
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
    if (bytes > 0) {
      requestKeys = 1 + PAGE_BYTES * found.size() / bytes;
    }
    more = ranges.advance(response);
  }
}
