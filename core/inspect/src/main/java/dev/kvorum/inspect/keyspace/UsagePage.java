package dev.kvorum.inspect.keyspace;

import com.google.protobuf.ByteString;
import dev.kvorum.api.inspectpb.Child;
import dev.kvorum.api.inspectpb.Sums;
import dev.kvorum.api.inspectpb.UsageRequest;
import dev.kvorum.api.inspectpb.UsageResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.state.keys.KeyCursor;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KeySums;
import dev.kvorum.state.keys.KvView;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Answers one `Usage` request.
final class UsagePage {
  private static final long MILLIS_MAX = 2_000;

  private final UsageRequest request;
  private final Clock clock;
  private final int limit;
  private final Comparator<TreeLevel.Item> order;

  /// The children for the page, with the last one at the head.
  private final PriorityQueue<TreeLevel.Item> chosen;

  private long chosenBytes;

  /// The first child that did not fit.
  private TreeLevel.@Nullable Item dropped;

  UsagePage(UsageRequest request, Clock clock) {
    if (request.getDelimiter().size() > 1) {
      throw Inspection.invalid("the delimiter must be one byte");
    }
    this.request = request;
    this.clock = clock;
    this.limit = Inspection.pageSize(request.getLimit());
    this.order =
        switch (request.getOrder()) {
          case NAME -> (a, b) -> a.name().compareTo(b.name());
          case BYTES -> (a, b) -> thenByName(Long.compare(b.sums().bytes(), a.sums().bytes()), a, b);
          case KEYS -> (a, b) -> thenByName(Long.compare(b.sums().keys(), a.sums().keys()), a, b);
          case UNRECOGNIZED -> throw Inspection.invalid("unknown order " + request.getOrderValue());
        };
    this.chosen = new PriorityQueue<>(order.reversed());
  }

  private static int thenByName(int bySize, TreeLevel.Item a, TreeLevel.Item b) {
    return bySize != 0 ? bySize : a.name().compareTo(b.name());
  }

  /// @param ranges the parts of the prefix that the user may read
  UsageResponse.Builder read(KvView view, List<KeyRange> ranges) {
    KeySums total = ranges.stream().map(view::sums).reduce(KeySums.NONE, KeySums::plus);
    KeyCursor cursor = new KeyCursor(view, ranges, Bytes.wrap(request.getStart().toByteArray()));
    byte delimiter = request.getDelimiter().isEmpty() ? (byte) '/' : request.getDelimiter().byteAt(0);
    TreeLevel level = new TreeLevel(cursor, request.getPrefix().size(), delimiter);
    PageBudget budget = new PageBudget(clock, MILLIS_MAX);
    while (level.hasNext() && !isComplete() && !budget.isUsedUp()) {
      TreeLevel.Item child = level.next();
      budget.spend(child.name().size());
      offer(child);
    }
    return UsageResponse.newBuilder()
        .setTotal(message(total))
        .addAllChildren(chosen.stream().sorted(order).map(UsagePage::message).toList())
        .setNext(level.hasNext() ? ByteString.copyFrom(level.nextName()) : ByteString.EMPTY)
        .setCompactRevision(Math.max(0, view.compactRevision()));
  }

  private boolean isComplete() {
    return request.getOrder() == UsageRequest.Order.NAME
        && (chosen.size() == limit || chosenBytes >= PageBudget.KEY_BYTES_MAX);
  }

  private void offer(TreeLevel.Item child) {
    boolean isListed = request.getIncludeDeleted() ? child.sums().bytes() > 0 : child.sums().keys() > 0;
    if (!isListed || (dropped != null && order.compare(child, dropped) > 0)) {
      return;
    }
    chosen.add(child);
    chosenBytes += child.name().size();
    while (chosen.size() > limit || chosenBytes - chosen.element().name().size() >= PageBudget.KEY_BYTES_MAX) {
      dropped = chosen.remove();
      chosenBytes -= dropped.name().size();
    }
  }

  private static Child message(TreeLevel.Item child) {
    return Child.newBuilder()
        .setKey(ByteString.copyFrom(child.name().array()))
        .setIsPrefix(child.isPrefix())
        .setSums(message(child.sums()))
        .build();
  }

  private static Sums message(KeySums sums) {
    return Sums.newBuilder()
        .setKeys(sums.keys())
        .setLiveBytes(sums.liveBytes())
        .setHistoryBytes(sums.historyBytes())
        .build();
  }
}
