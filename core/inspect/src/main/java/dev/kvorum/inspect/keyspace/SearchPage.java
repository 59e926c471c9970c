package dev.kvorum.inspect.keyspace;

import com.google.protobuf.ByteString;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.inspectpb.Match;
import dev.kvorum.api.inspectpb.SearchRequest;
import dev.kvorum.api.inspectpb.SearchResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.GoQuote;
import dev.kvorum.env.NativeText;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.state.keys.KeyChange;
import dev.kvorum.state.keys.KeyCursor;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.StoredKv;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Answers one `Search` request.
final class SearchPage {
  private static final long MILLIS_MAX = 250;
  private static final int EXCERPT_BYTES = 200;
  private static final int BYTES_BEFORE_MATCH = 40;
  private static final int KEY_BYTES_IN_ERROR = 256;

  private final SearchRequest request;
  private final int limit;
  private final Finder finder;
  private final PageBudget budget;
  private final SearchResponse.Builder page = SearchResponse.newBuilder();
  private long keyBytes;
  private long searched;

  SearchPage(SearchRequest request, Clock clock) {
    this.request = request;
    this.limit = Inspection.pageSize(request.getLimit());
    this.finder = Finder.of(request, clock);
    this.budget = new PageBudget(clock, MILLIS_MAX);
  }

  /// @param ranges the parts of the prefix that the user may read
  SearchResponse.Builder read(KvView view, List<KeyRange> ranges) throws CorruptionException {
    KeyCursor cursor = new KeyCursor(view, ranges, Bytes.wrap(request.getStart().toByteArray()));
    while (cursor.next()) {
      byte[] key = cursor.key();
      if (page.getMatchesCount() == limit || keyBytes >= PageBudget.KEY_BYTES_MAX || budget.isUsedUp()) {
        page.setNext(ByteString.copyFrom(key));
        break;
      }
      if (cursor.isLive()) {
        search(cursor, key);
      } else if (request.getIncludeDeleted()) {
        searchDeleted(view, cursor, key);
      }
      budget.spend(key.length);
    }
    return page.setSearchedKeys(searched).setTotalKeys(ranges.stream().mapToLong(range -> view.count(range, 0)).sum());
  }

  private void search(KeyCursor cursor, byte[] key) throws CorruptionException {
    searched++;
    Match.Builder match = match(request.getInValues() ? cursor.value() : key, key);
    if (match != null) {
      page.addMatches(match.setModRevision(cursor.modRevision()).setValueBytes(cursor.valueBytes()));
    }
  }

  /// Leaves the key out if its last value is compacted, because nothing could be restored then.
  private void searchDeleted(KvView view, KeyCursor cursor, byte[] key) throws CorruptionException {
    List<KeyChange> last = cursor.changes(0, view.currentRevision(), 2);
    if (last.size() < 2 || last.getLast().isDeletion()) {
      return;
    }
    long deletion = last.getFirst().revision();
    byte[] text =
        request.getInValues()
            ? StoredKv.decode(Objects.requireNonNull(view.get(Bytes.wrap(key), deletion - 1))).value().array()
            : key;
    Match.Builder match = match(text, key);
    if (match != null) {
      page.addMatches(match.setModRevision(deletion).setValueBytes(last.getLast().valueBytes()).setIsDeleted(true));
    }
  }

  private Match.@Nullable Builder match(byte[] text, byte[] key) {
    Finder.Found found = find(text, key);
    if (request.getInValues()) {
      budget.check();
    }
    if (found == null) {
      return null;
    }
    keyBytes += key.length;
    Match.Builder match =
        request.getInValues()
            ? excerpt(text, found)
            : Match.newBuilder().setMatchStart(found.start()).setMatchEnd(found.end());
    return match.setKey(ByteString.copyFrom(key));
  }

  private Finder.@Nullable Found find(byte[] text, byte[] key) {
    try {
      return finder.find(text);
    } catch (EtcdException timeout) {
      byte[] shown = Arrays.copyOf(key, Math.min(key.length, KEY_BYTES_IN_ERROR));
      String quoted = GoQuote.of(NativeText.decode(shown)) + (shown.length < key.length ? "..." : "");
      throw EtcdException.of(timeout.code(), timeout.text() + " (key " + quoted + ")");
    }
  }

  private static Match.Builder excerpt(byte[] value, Finder.Found found) {
    int from = characterStart(value, Math.max(0, found.start() - BYTES_BEFORE_MATCH));
    int to = from + EXCERPT_BYTES < value.length ? characterStart(value, from + EXCERPT_BYTES) : value.length;
    return Match.newBuilder()
        .setExcerpt(ByteString.copyFrom(value, from, to - from))
        .setMatchStart(found.start() - from)
        .setMatchEnd(Math.min(found.end(), to) - from);
  }

  /// Moves back over the continuation bytes of UTF-8, of which a character has three at most.
  private static int characterStart(byte[] value, int at) {
    int start = at;
    while (start > Math.max(0, at - 3) && (value[start] & 0xc0) == 0x80) {
      start--;
    }
    return start;
  }
}
