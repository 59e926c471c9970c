package dev.kvorum.bench.load;

import dev.kvorum.bench.grpc.GrpcStream;
import dev.kvorum.bench.grpc.Http2Connection;
import java.util.function.Supplier;

/// One closed-loop client of plain calls: the next request leaves when the answer to the last one is in.
public final class UnaryCall extends GrpcStream {
  private final Http2Connection connection;
  private final Supplier<Template> requests;
  private final Tally tally;
  private long startNanos;

  /// `requests` hands out the next request, its key set; it may hand out the same template again.
  public UnaryCall(Http2Connection connection, Supplier<Template> requests, Tally tally) {
    super(false);
    this.connection = connection;
    this.requests = requests;
    this.tally = tally;
  }

  public void start() {
    startNanos = System.nanoTime();
    requests.get().send(connection, this, startNanos);
  }

  @Override
  protected void onEnd(int status, String text) {
    if (status == 0) {
      tally.answered(System.nanoTime() - startNanos);
    } else {
      tally.refused(status, text);
    }
    start();
  }
}
