package dev.kvorum.inspect.keyspace;

import com.google.protobuf.ByteString;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.inspectpb.Difference;
import dev.kvorum.api.inspectpb.DifferencesRequest;
import dev.kvorum.api.inspectpb.DifferencesResponse;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.state.keys.KeyCursor;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import java.io.IOException;
import java.util.List;

/// Answers one `Differences` request. The key index tells which keys were written, so only their values are read.
final class DifferencesPage {
  private static final long MILLIS_MAX = 250;
  private static final int BYTES_MAX = 1 << 20;

  private final DifferencesRequest request;
  private final KvView view;
  private final int limit;
  private final long from;
  private final long to;
  private final PageBudget budget;
  private final DifferencesResponse.Builder page = DifferencesResponse.newBuilder();
  private long bytes;

  DifferencesPage(DifferencesRequest request, KvView view, Clock clock) {
    this.request = request;
    this.view = view;
    this.limit = Inspection.pageSize(request.getLimit());
    this.from = request.getFromRevision();
    this.to = request.getToRevision() == 0 ? view.currentRevision() : request.getToRevision();
    this.budget = new PageBudget(clock, MILLIS_MAX);
    if (Math.max(from, to) > view.currentRevision()) {
      throw EtcdException.of(EtcdError.FUTURE_REV);
    } else if (from < 1 || to < from) {
      throw Inspection.invalid("from_revision must be 1 or more, and not above to_revision");
    } else if (from < view.compactRevision()) {
      throw EtcdException.of(EtcdError.COMPACTED);
    }
  }

  /// @param ranges the parts of the prefix that the user may read
  DifferencesResponse.Builder read(List<KeyRange> ranges) throws IOException {
    KeyCursor cursor = new KeyCursor(view, ranges, Bytes.wrap(request.getStart().toByteArray()));
    while (cursor.next()) {
      if (page.getDifferencesCount() == limit || bytes >= BYTES_MAX || budget.isUsedUp()) {
        page.setNext(ByteString.copyFrom(cursor.key()));
        break;
      }
      if (cursor.changes(from, to, 1).isEmpty()) {
        budget.spend(1);
      } else {
        add(Bytes.wrap(cursor.key()));
        budget.check();
      }
    }
    return page;
  }

  private void add(Bytes key) throws IOException {
    byte[] before = view.get(key, from);
    byte[] after = view.get(key, to);
    if (before == null && after == null) {
      return;
    }
    byte[] current = request.getWithCurrent() ? view.get(key, 0) : null;
    Difference.Builder difference = Difference.newBuilder().setKey(ByteString.copyFrom(key.array()));
    if (before != null) {
      difference.setBefore(KeyValue.parseFrom(before));
    }
    if (after != null) {
      difference.setAfter(KeyValue.parseFrom(after));
    }
    if (current != null) {
      difference.setCurrent(KeyValue.parseFrom(current));
    }
    Difference built = difference.build();
    bytes += built.getSerializedSize();
    page.addDifferences(built);
  }
}
