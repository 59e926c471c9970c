package dev.kvorum.healing;

import dev.kvorum.bolt.PageScrub;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.healing.compare.StaggeredPauses;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.request.BackgroundPace;
import dev.kvorum.wal.WalScrub;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies the database and then the WAL, again and again, at a bounded rate (ADR 18). Owned by the backend loop,
/// where each step is a short task between two commits.
final class Scrubber {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
  private static final int STEP_BYTES_MAX = 256 << 10;

  /// The pause before a pass is the time for so many bytes, which is 32 s at the default rate.
  private static final long PAUSE_BYTES = 128 << 20;

  private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long PAUSE_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

  private final MemberView local;
  private final MemberActions actions;
  private final long bytesPerSecond;
  private final int stepBytes;

  @FunctionalInterface
  private interface Step {
    void run() throws IOException;
  }

  Scrubber(MemberView local, MemberActions actions) {
    this.local = local;
    this.actions = actions;
    this.bytesPerSecond = local.config().healing().scrubBytesPerSecond();
    this.stepBytes = (int) Math.min(STEP_BYTES_MAX, bytesPerSecond);
  }

  /// Begins with a pause, because a start has other work to do. Any thread.
  void start() {
    if (bytesPerSecond > 0) {
      schedulePass(StaggeredPauses.stagger(local.memberId(), pauseNanos()));
    }
  }

  private long pauseNanos() {
    return Math.clamp(nanosFor(PAUSE_BYTES), PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
  }

  private void schedulePass(long delayNanos) {
    schedule(delayNanos, () -> scrubPages(new PageScrub()));
  }

  private void scrubPages(PageScrub pass) throws IOException {
    if (pass.isDone()) {
      scrubLog(new WalScrub(local.world().disk(), local.config().walDir(), local.storage()::syncedExtent));
    } else {
      BackgroundPace.Step step = local.backgroundPace().beginStep();
      continueAfter(step, local.storage().scrub(pass, stepBytes), () -> scrubPages(pass));
    }
  }

  private void scrubLog(WalScrub pass) throws IOException {
    if (pass.isDone()) {
      local.meters().scrubPassEnded();
      schedulePass(pauseNanos());
    } else {
      BackgroundPace.Step step = local.backgroundPace().beginStep();
      continueAfter(step, pass.step(stepBytes), () -> scrubLog(pass));
    }
  }

  private void continueAfter(BackgroundPace.Step step, long bytes, Step next) {
    local.meters().scrubbed(bytes);
    schedule(Math.max(nanosFor(bytes), step.pauseNanos()), next);
  }

  private long nanosFor(long bytes) {
    return TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
  }

  private void schedule(long delayNanos, Step step) {
    local.storage().diskLoop().schedule(delayNanos, () -> run(step));
  }

  private void run(Step step) {
    if (local.isDamaged()) {
      return;
    }
    try {
      step.run();
    } catch (CorruptionException e) {
      actions.damage().found(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.toString()).log("failed to scrub files; the next pass tries again");
      schedulePass(pauseNanos());
    }
  }
}
