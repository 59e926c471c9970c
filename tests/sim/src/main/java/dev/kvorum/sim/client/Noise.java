package dev.kvorum.sim.client;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// What a noisy client asks for. Its keys sort before those of the other clients, whose ranges stay short.
public enum Noise {
  PUTS,
  LARGE_PUTS,
  RANGE_COMPARES,
  DELETIONS,
  SORTED_RANGES,
  /// A put and a sorted range in one transaction, as a lock has.
  RANGES_IN_WRITES,
  OLD_WATCHES;

  /// In the range. That is more than the members read without a worker.
  static final int KEYS = 12;

  public static final Bytes FROM = Bytes.utf8("b");
  public static final Bytes END = Bytes.utf8("c");

  private static final int LARGE_BYTES = 8_192;

  /// An upper bound of the size of an entry.
  public int bytesMax() {
    return this == LARGE_PUTS ? LARGE_BYTES + 128 : this == RANGE_COMPARES ? 1_024 : 512;
  }

  /// For [#OLD_WATCHES], a put that makes history.
  Request request(SplittableRandom random, Requests values, int client) {
    Request.Put put = Request.Put.of(key(random.nextInt(KEYS)), values.value(client, 0));
    return switch (this) {
      case PUTS, OLD_WATCHES -> put;
      case LARGE_PUTS -> Request.Put.of(END, values.value(client, LARGE_BYTES - random.nextInt(LARGE_BYTES / 2)));
      case RANGE_COMPARES -> {
        Compare compare = Compare.value(FROM, Compare.Result.NOT_EQUAL, END).over(END);
        yield new Request.Txn(Collections.nCopies(1 << random.nextInt(6), compare), List.of(put), List.of());
      }
      case DELETIONS ->
          random.nextBoolean() ? fill(values, client) : new Request.DeleteRange(FROM, END, random.nextBoolean());
      case SORTED_RANGES -> sorted(random.nextBoolean());
      case RANGES_IN_WRITES -> new Request.Txn(List.of(), List.of(put, sorted(false)), List.of());
    };
  }

  /// Writes all keys of the range.
  static Request fill(Requests values, int client) {
    List<Request.Op> puts =
        IntStream.range(0, KEYS).<Request.Op>mapToObj(i -> Request.Put.of(key(i), values.value(client, 0))).toList();
    return new Request.Txn(List.of(), puts, List.of());
  }

  static Request.Range sorted(boolean serializable) {
    return new Request.Range(
        FROM, END, 0, 0, Request.SortOrder.DESCEND, Request.SortTarget.VALUE, serializable, false, false, 0, 0, 0, 0);
  }

  static Bytes key(int number) {
    return Bytes.utf8("b" + (char) ('a' + number));
  }
}
