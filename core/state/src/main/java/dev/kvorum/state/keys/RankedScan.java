package dev.kvorum.state.keys;

import dev.kvorum.api.ProtoWriter;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Invariant;
import java.util.Arrays;
import java.util.Objects;

/// A large range in an order that the index knows. It holds the revision and the length of each record, but no record.
final class RankedScan implements RecordScan {
  private final KeyRange range;
  private final RangeOptions options;
  private final long revision;
  private Matches matches = new Matches(false);
  private int[] lengths = {};
  private long count;
  private long bytes;
  private int given;
  private int givenBefore;

  /// Without an order, etcd cuts at the limit before it sorts, which [Ranking] does not.
  static boolean suits(RangeOptions options) {
    return options.target() != RangeOptions.SortTarget.VALUE
        && !options.countOnly()
        && !options.keysOnly()
        && (Ranking.suits(options) || options.limit() <= 0);
  }

  RankedScan(KvView view, KeyRange range, RangeOptions options) {
    Invariant.check(suits(options), "the index does not know the order of a scan");
    this.range = range;
    this.options = options;
    this.revision = view.state().resolve(options.revision());
  }

  @Override
  public long revision() {
    return revision;
  }

  /// Sorting needs all keys, so it takes one step.
  @Override
  public boolean measure(KvView view, int keysMax) throws CorruptionException {
    KvState state = view.state();
    Ranking ranking = new Ranking(options, false);
    matches =
        Objects.requireNonNull(ranking.choose(state.index().walk(range), state.forIndex(revision), Long.MAX_VALUE));
    count = ranking.count();
    lengths = new int[(int) Math.min(matches.count(), options.limit() > 0 ? options.limit() : Long.MAX_VALUE)];
    new RecordFetch(state).lengths(matches.mains(), matches.subs(), lengths.length, lengths);
    bytes = Arrays.stream(lengths).mapToLong(length -> 1L + ProtoWriter.varintSize(length) + length).sum();
    return false;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public long heldBytes() {
    return (long) matches.mains().length * (Long.BYTES + Integer.BYTES) + (long) lengths.length * Integer.BYTES;
  }

  @Override
  public long count() {
    return count;
  }

  @Override
  public boolean more() {
    return matches.count() > lengths.length;
  }

  @Override
  public byte[][] next(KvView view, int pieceBytes) throws CorruptionException {
    int from = given;
    givenBefore = from;
    for (long sum = 0; given < lengths.length && sum < pieceBytes; given++) {
      sum += lengths[given];
    }
    byte[][] records = new byte[given - from][];
    if (records.length > 0) {
      long[] mains = Arrays.copyOfRange(matches.mains(), from, given);
      int[] subs = Arrays.copyOfRange(matches.subs(), from, given);
      new RecordFetch(view.state()).records(mains, subs, records.length, records, Long.MAX_VALUE);
    }
    return records;
  }

  @Override
  public void putBack() {
    given = givenBefore;
  }
}
