package dev.kvorum.bench.load;

import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.grpc.GrpcStream;
import dev.kvorum.bench.grpc.Http2Connection;
import dev.kvorum.bench.grpc.LoadLoop;
import dev.kvorum.bench.grpc.SingleCall;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Puts that all begin at the same moment, each to its own key. A failed put is not repeated.
///
/// @param connections over which the puts are spread evenly
public record SimultaneousPuts(int count, int valueBytes, int connections) {
  private static final long WAIT_SECONDS_MAX = 120;
  private static final long WAIT_NANOS_MAX = WAIT_SECONDS_MAX * 1_000_000_000;

  /// @param seconds until the last put had ended
  /// @param firstError empty if no put has failed
  public record Result(double seconds, long failed, String firstError) {}

  /// Connects and prepares the requests before the measured time.
  public Result send(Endpoint endpoint) throws IOException {
    try (LoadLoop loop = new LoadLoop(endpoint)) {
      List<Http2Connection> open = new ArrayList<>();
      for (int i = 0; i < connections; i++) {
        open.add(loop.connect());
        // The response shows that the server has accepted the connection and sent its settings.
        loop.await(open.getLast(), new SingleCall(false), Template.RANGE, Template.range(true).frame(), WAIT_NANOS_MAX);
      }
      loop.tolerateLosses();
      Tally tally = new Tally();
      Template put = Template.put(valueBytes);
      for (int i = 0; i < count; i++) {
        tally.due();
        put.setKey(i).send(open.get(i % connections), new Call(tally), System.nanoTime());
      }
      long begun = System.nanoTime(); // no byte leaves before the loop runs
      if (!loop.run(WAIT_NANOS_MAX, () -> tally.unanswered() == 0)) {
        throw new IOException(tally.unanswered() + " puts were not answered within " + WAIT_SECONDS_MAX + " s");
      }
      return new Result((System.nanoTime() - begun) / 1e9, tally.refused(), tally.firstError());
    }
  }

  private static final class Call extends GrpcStream {
    private final Tally tally;

    Call(Tally tally) {
      super(false);
      this.tally = tally;
    }

    @Override
    protected void onEnd(int status, String text) {
      if (status == 0) {
        tally.answered(0); // only the time of the whole burst is reported
      } else {
        tally.refused(status, text);
      }
    }
  }
}
