package dev.kvorum.bench.load;

import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.bench.grpc.Http2Connection;
import dev.kvorum.bench.grpc.LoadLoop;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;

/// One watcher of one key: counts events, and takes their time from the stamp in the value.
public final class WatchCall extends WatchStream {
  private static final long CREATION_NANOS_MAX = 60_000_000_000L;

  private final Tally tally;

  public WatchCall(Http2Connection connection, int key, Tally tally) {
    this.tally = tally;
    start(connection, WatchCreateRequest.newBuilder().setKey(Template.key(key)));
  }

  /// Runs the loop until the watchers, which write to `tally`, have been created.
  public static void awaitCreation(LoadLoop loop, List<WatchCall> watchers, Tally tally) throws IOException {
    BooleanSupplier isOver = () -> tally.refused() > 0 || watchers.stream().allMatch(WatchCall::isCreated);
    if (!loop.run(CREATION_NANOS_MAX, isOver) || tally.refused() > 0) {
      throw new IOException("not every watcher was created: " + tally.firstError());
    }
  }

  @Override
  protected void onEvent(long revision, long version, boolean hasPrevious, long stampNanos) {
    if (stampNanos != NO_STAMP) {
      tally.answered(System.nanoTime() - stampNanos);
    }
  }

  @Override
  protected void onLoss(int status, String text) {
    tally.refused(status, text);
  }
}
