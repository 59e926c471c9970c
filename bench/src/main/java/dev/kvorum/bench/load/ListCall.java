package dev.kvorum.bench.load;

import dev.kvorum.bench.grpc.SingleCall;

/// One unary range whose answer is counted and thrown away as it comes: it may be larger than our memory.
public final class ListCall extends SingleCall {
  private final RangeScanner scanner = new RangeScanner();

  public ListCall() {
    super(false);
  }

  /// Keys in the answer; -1 unless it came whole and says itself that there are as many.
  public long keys() {
    return scanner.isWhole() && scanner.keys() == scanner.count() ? scanner.keys() : -1;
  }

  @Override
  protected void onPiece(byte[] data, int offset, int length) {
    super.onPiece(data, offset, length);
    scanner.scan(data, offset, length);
  }
}
