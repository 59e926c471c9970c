package dev.kvorum.inspect.activity;

import dev.kvorum.api.inspectpb.Traffic;

/// The figures of some requests.
record Counts(long reads, long writes, long errors, long receivedBytes, long sentBytes, long nanos)
    implements BoundedTable.Figures<Counts> {
  static final Counts NONE = new Counts(0, 0, 0, 0, 0, 0);

  static Counts of(Traffic row) {
    return new Counts(
        row.getReads(), row.getWrites(), row.getErrors(), row.getReceivedBytes(), row.getSentBytes(), row.getNanos());
  }

  @Override
  public Counts plus(Counts other) {
    return new Counts(
        reads + other.reads, writes + other.writes, errors + other.errors, receivedBytes + other.receivedBytes,
        sentBytes + other.sentBytes, nanos + other.nanos);
  }

  long requests() {
    return reads + writes;
  }

  long bytes() {
    return receivedBytes + sentBytes;
  }

  /// The largest of its shares in the requests, the bytes and the time.
  @Override
  public double shareOf(Counts total) {
    return Math.max(
        requests() / (total.requests() + 1.0), Math.max(bytes() / (total.bytes() + 1.0), nanos / (total.nanos + 1.0)));
  }

  Traffic.Builder message() {
    return Traffic.newBuilder()
        .setReads(reads)
        .setWrites(writes)
        .setErrors(errors)
        .setReceivedBytes(receivedBytes)
        .setSentBytes(sentBytes)
        .setNanos(nanos);
  }
}
