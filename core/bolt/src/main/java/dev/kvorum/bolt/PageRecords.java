package dev.kvorum.bolt;

import dev.kvorum.env.CorruptionException;
import java.util.ArrayList;
import java.util.List;

/// Names the records in a damaged page, as far as the page can still be read.
final class PageRecords {
  private static final int NAMES_MAX = 8;

  /// How far the header of a leaf with large values is searched for.
  private static final int SPAN_MAX = 4096;

  private final Pages pages;
  private final long id;
  private final ChecksumOptions.Content content;
  private final List<String> names = new ArrayList<>();

  private PageRecords(Pages pages, long id, ChecksumOptions.Content content) {
    this.pages = new Pages(pages.map, pages.pageSize, pages.pageCount, pages.file);
    this.id = id;
    this.content = content;
  }

  /// A clause that ends a message about the physical page `id`. Empty if no record can be named.
  static String describe(Pages pages, long id, ChecksumOptions.Content content) {
    List<String> names = new PageRecords(pages, id, content).find();
    if (names.isEmpty()) {
      return "";
    }
    int shown = Math.min(names.size(), NAMES_MAX);
    return "; it holds " + String.join(", ", names.subList(0, shown))
        + (shown < names.size() ? " and " + (names.size() - shown) + " more" : "");
  }

  private List<String> find() {
    long first = id;
    while (first > Math.max(2, id - SPAN_MAX) && pages.map.getLong(first * pages.pageSize) != first) {
      first--;
    }
    try {
      long at = pages.at(first);
      if (!pages.isBranch(at)) {
        addLeaf(at, pages.end(at), false);
      }
      return names;
    } catch (CorruptionException restIsUnreadable) {
      return names;
    }
  }

  private void addLeaf(long at, long end, boolean isInline) throws CorruptionException {
    for (int i = 0; Pages.element(at, i + 1) <= end && i < pages.count(at); i++) {
      long element = Pages.element(at, i);
      long keyAt = pages.leafKeyAt(element, end);
      long valueAt = keyAt + pages.leafKeyLength(element);
      long valueEnd = valueAt + pages.leafValueLength(element);
      if (pages.leafFlags(element) == Page.BUCKET && !isInline) {
        addLeaf(valueAt + Page.BUCKET_BYTES, valueEnd, true);
      } else if (keyAt < (id + 1) * pages.pageSize && valueEnd > id * pages.pageSize) {
        String name = content.name(bytes(keyAt, valueAt), bytes(valueAt, Math.min(valueEnd, valueAt + pages.pageSize)));
        if (name != null) {
          names.add(name);
        }
      }
    }
  }

  private byte[] bytes(long from, long to) {
    byte[] bytes = new byte[(int) (to - from)];
    pages.map.copy(from, bytes, 0, bytes.length);
    return bytes;
  }
}
