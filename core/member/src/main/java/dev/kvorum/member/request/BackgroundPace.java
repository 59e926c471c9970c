package dev.kvorum.member.request;

import dev.kvorum.env.Clock;
import java.util.concurrent.atomic.AtomicLong;

/// Makes background work yield to requests. If a request has waited for the WAL or for a worker's read during a step of
/// such work, a pause as long as the step follows. Otherwise the work goes on at once. Any thread.
public final class BackgroundPace {
  private final Clock clock;
  private final AtomicLong begunWaits = new AtomicLong();
  private final AtomicLong endedWaits = new AtomicLong();

  public BackgroundPace(Clock clock) {
    this.clock = clock;
  }

  /// A request begins to wait for work that background work can delay.
  public void beginWait() {
    begunWaits.incrementAndGet();
  }

  public void endWaits(int count) {
    endedWaits.addAndGet(count);
  }

  public Step beginStep() {
    return new Step();
  }

  /// One step of background work.
  public final class Step {
    private final long begunNanos = clock.nanos();
    private final long endedBefore = endedWaits.get();

    private Step() {}

    public boolean hasRequestWaited() {
      return begunWaits.get() > endedBefore;
    }

    /// How long the work should pause if the step ends now.
    public long pauseNanos() {
      return hasRequestWaited() ? clock.nanos() - begunNanos : 0;
    }
  }
}
