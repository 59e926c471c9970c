package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Reads the sums under a prefix, level by level.
final class UsageTree {
  private static final int LEVELS_MAX = 32;

  private final int depth;
  private final int order;
  private final int limit;
  private final byte[] delimiter;

  record Sums(long keys, long liveBytes, long historyBytes) {
    static final Sums ZERO = new Sums(0, 0, 0);

    static Sums of(Message sums) throws WireFormatException {
      return new Sums(sums.number(Pb.Sums.KEYS), sums.number(Pb.Sums.LIVE_BYTES), sums.number(Pb.Sums.HISTORY_BYTES));
    }

    /// Never negative, although two pages can be of different revisions.
    Sums minus(Sums other) {
      return new Sums(
          Math.max(0, keys - other.keys),
          Math.max(0, liveBytes - other.liveBytes),
          Math.max(0, historyBytes - other.historyBytes));
    }
  }

  /// @param rest of the children beyond the limit
  record Node(Bytes key, boolean isPrefix, Sums sums, List<Node> children, Sums rest) {
    Node(Bytes key, boolean isPrefix, Sums sums) {
      this(key, isPrefix, sums, List.of(), Sums.ZERO);
    }
  }

  UsageTree(Invocation call) throws ToolException {
    this.depth = InspectionCommands.number(call, "depth", 0, LEVELS_MAX);
    this.order = InspectionCommands.order(call, "name", "bytes", "keys");
    this.limit = InspectionCommands.number(call, "limit", 1, 1_000);
    this.delimiter = NativeText.encode(call.text("delimiter"));
    if (delimiter.length != 1) {
      throw new ArgumentsException("--delimiter must be one byte");
    }
  }

  /// Skips the first levels while they have only one prefix, as `/` and `/registry/` in a cluster of Kubernetes.
  Node read(Session session, Bytes prefix) throws ToolException, IOException, InterruptedException {
    if (depth == 0) {
      return new Node(prefix, true, Sums.of(page(session, prefix, new byte[0]).message(Pb.UsageResponse.TOTAL)));
    }
    Node top = level(session, prefix);
    for (int skipped = 0; skipped < LEVELS_MAX && hasOnlyOnePrefix(top); skipped++) {
      top = level(session, top.children().getFirst().key());
    }
    expand(session, top, depth - 1);
    return top;
  }

  private static boolean hasOnlyOnePrefix(Node node) {
    return node.children().size() == 1 && node.children().getFirst().isPrefix() && node.rest().equals(Sums.ZERO);
  }

  private void expand(Session session, Node node, int levels) throws ToolException, IOException, InterruptedException {
    List<Node> children = node.children();
    for (int i = 0; levels > 0 && i < children.size(); i++) {
      if (children.get(i).isPrefix()) {
        children.set(i, level(session, children.get(i).key()));
        expand(session, children.get(i), levels - 1);
      }
    }
  }

  /// Each page in an order by size has the largest of only some children, so such an order needs all pages.
  private Node level(Session session, Bytes prefix) throws ToolException, IOException, InterruptedException {
    List<Node> children = new ArrayList<>();
    Message page = Message.EMPTY;
    do {
      page = page(session, prefix, page.bytes(Pb.UsageResponse.NEXT));
      for (Message child : page.messages(Pb.UsageResponse.CHILDREN)) {
        children.add(new Node(Bytes.wrap(child.bytes(Pb.Child.KEY)), child.truth(Pb.Child.IS_PREFIX),
            Sums.of(child.message(Pb.Child.SUMS))));
      }
      if (order != Pb.UsageRequest.Order.NAME) {
        children.sort(Comparator.comparingLong(this::size).reversed());
      }
      children.subList(Math.min(limit, children.size()), children.size()).clear();
    } while (page.bytes(Pb.UsageResponse.NEXT).length > 0
        && (order != Pb.UsageRequest.Order.NAME || children.size() < limit));
    Sums total = Sums.of(page.message(Pb.UsageResponse.TOTAL));
    Sums rest = total;
    for (Node child : children) {
      rest = rest.minus(child.sums());
    }
    return new Node(prefix, true, total, children, rest);
  }

  private long size(Node node) {
    return order == Pb.UsageRequest.Order.KEYS
        ? node.sums().keys() : node.sums().liveBytes() + node.sums().historyBytes();
  }

  private Message page(Session session, Bytes prefix, byte[] start) throws ToolException, InterruptedException {
    ProtoWriter request = new ProtoWriter(64);
    request.bytes(Pb.UsageRequest.PREFIX, prefix.array());
    request.bytes(Pb.UsageRequest.DELIMITER, delimiter);
    request.number(Pb.UsageRequest.ORDER, depth == 0 ? Pb.UsageRequest.Order.NAME : order);
    request.number(Pb.UsageRequest.LIMIT, limit);
    request.bytes(Pb.UsageRequest.START, start);
    request.flag(Pb.UsageRequest.INCLUDE_DELETED, true); // deleted keys take space, too
    return session.inspect("Keyspace/Usage", request);
  }
}
