package dev.kvorum.inspect.activity;

import dev.kvorum.api.inspectpb.DelayCounts;

/// What fair admission has done to some requests. [DelayCounts] explains the fields.
record DelayFigures(long delayed, long refused, long nanos) implements BoundedTable.Figures<DelayFigures> {
  static final DelayFigures NONE = new DelayFigures(0, 0, 0);

  private static final double REFUSAL_NANOS = 1e9;

  static DelayFigures of(DelayCounts counts) {
    return new DelayFigures(counts.getDelayed(), counts.getRefused(), counts.getNanos());
  }

  @Override
  public DelayFigures plus(DelayFigures other) {
    return new DelayFigures(delayed + other.delayed, refused + other.refused, nanos + other.nanos);
  }

  DelayFigures minus(DelayFigures other) {
    return new DelayFigures(delayed - other.delayed, refused - other.refused, nanos - other.nanos);
  }

  /// One measure for delays and refusals.
  double weight() {
    return nanos + refused * REFUSAL_NANOS;
  }

  @Override
  public double shareOf(DelayFigures total) {
    return weight() / (total.weight() + 1);
  }

  DelayCounts message() {
    return DelayCounts.newBuilder().setDelayed(delayed).setRefused(refused).setNanos(nanos).build();
  }
}
