package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The progress requests of one [Watcher]: those that the user types, and periodic ones whose responses are not shown.
/// The periodic requests let a watch without events survive a compaction when it has to reconnect.
final class ProgressRequests implements AutoCloseable {
  private static final long PERIOD_SECONDS = 1;
  /// How long a request of the user counts. A server does not answer while the watch is catching up.
  private static final int USER_PERIODS = 10;

  private final AtomicInteger userRequests = new AtomicInteger();
  private volatile @Nullable CallStream stream;
  private volatile boolean isPeriodic;
  private @Nullable Thread thread;

  /// Uses a new stream, without periodic requests.
  void sendOn(CallStream next) {
    isPeriodic = false;
    stream = next;
  }

  void requestPeriodically(boolean isWanted) {
    isPeriodic = isWanted;
    if (isWanted && thread == null) {
      thread = new Thread(this::repeat, "watch progress");
      thread.setDaemon(true);
      thread.start();
    }
  }

  private void repeat() {
    try {
      int waitedPeriods = 0;
      while (true) {
        TimeUnit.SECONDS.sleep(PERIOD_SECONDS);
        if (userRequests.get() > 0 && ++waitedPeriods < USER_PERIODS) {
          continue; // the response to a periodic request would be shown as the user's
        }
        if (waitedPeriods == USER_PERIODS) {
          userRequests.set(0);
        }
        waitedPeriods = 0;
        if (isPeriodic) {
          send();
        }
      }
    } catch (InterruptedException closed) {
      // the watch has ended
    }
  }

  /// For any thread.
  void requestForUser() {
    userRequests.incrementAndGet();
    send();
  }

  /// @return whether the user waits for the progress response that has just arrived
  boolean takeUserRequest() {
    return userRequests.getAndUpdate(count -> Math.max(0, count - 1)) > 0;
  }

  private void send() {
    CallStream current = stream;
    if (current != null) {
      ProtoWriter request = new ProtoWriter(8);
      request.close(request.open(Pb.WatchRequest.PROGRESS_REQUEST));
      try {
        current.send(request.toByteArray());
      } catch (CallException lost) {
        // the watch resumes on another stream
      }
    }
  }

  @Override
  public void close() {
    if (thread != null) {
      thread.interrupt();
    }
  }
}
