package dev.kvorum.member.storage;

import dev.kvorum.env.Clock;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.config.AutoCompaction;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.state.request.Request;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// `--auto-compaction-*`: compacts history by age or by count, on the leader only. Owned by the apply loop.
///
/// By age, the revision is sampled ten times a period (the retention, at most an hour). Once the samples cover the
/// retention, each period compacts to the oldest sample. By count, a check every five minutes keeps the newest
/// revisions.
public final class AutoCompactor {
  private static final Logger LOG = LoggerFactory.getLogger(AutoCompactor.class);
  private static final long PERIOD_MAX_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final long REVISION_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final int SAMPLES_PER_PERIOD = 10;

  private final Clock clock;
  private final AutoCompaction rule;
  private final ApplyLoop applyLoop;
  private final Proposals proposals;
  private int samplesSinceCompaction;
  private long lastCompacted;
  private boolean leads;

  public AutoCompactor(Clock clock, AutoCompaction rule, ApplyLoop applyLoop, Proposals proposals) {
    this.clock = clock;
    this.rule = rule;
    this.applyLoop = applyLoop;
    this.proposals = proposals;
  }

  public void start() {
    switch (rule) {
      case AutoCompaction.Off() -> {}
      case AutoCompaction.ByCount(long revisions) ->
          every(intervalNanos(), () -> compactTo(revision() - revisions));
      case AutoCompaction.ByAge(long nanos) -> {
        RevisionSamples samples = new RevisionSamples(nanos, intervalNanos());
        applyLoop.loop().execute(() -> samples.add(revision()));
        every(intervalNanos(), () -> sample(samples));
      }
    }
  }

  public void leads(boolean now) {
    leads = now;
  }

  private long revision() {
    return applyLoop.machine().keys().currentRevision();
  }

  private void every(long nanos, Runnable task) {
    applyLoop
        .loop()
        .schedule(
            nanos,
            () -> {
              task.run();
              every(nanos, task);
            });
  }

  private void sample(RevisionSamples samples) {
    samples.add(revision());
    if (++samplesSinceCompaction >= SAMPLES_PER_PERIOD) {
      compactTo(samples.oldRevision());
    }
  }

  private void compactTo(long revision) {
    if (!leads || revision <= 0 || revision == lastCompacted) {
      return;
    }
    String mode = rule instanceof AutoCompaction.ByAge ? "periodic" : "revision";
    long begun = clock.nanos();
    describe(LOG.atInfo(), revision).log("starting auto {} compaction", mode);
    proposals.propose(
        Login.MEMBER,
        new Request.Compact(revision, false),
        outcome -> {
          // a refusal means that this revision was already compacted
          lastCompacted = revision;
          samplesSinceCompaction = 0;
          describe(LOG.atInfo(), revision)
              .addKeyValue("took", Duration.ofNanos(clock.nanos() - begun))
              .log("completed auto {} compaction", mode);
        },
        why ->
            describe(LOG.atWarn(), revision)
                .addKeyValue("retry-interval", Duration.ofNanos(intervalNanos()))
                .addKeyValue("error", why.text())
                .log("failed auto {} compaction", mode));
  }

  /// The time between two samples of the revision.
  private long intervalNanos() {
    return rule instanceof AutoCompaction.ByAge(long nanos)
        ? Math.max(1, Math.min(nanos, PERIOD_MAX_NANOS) / SAMPLES_PER_PERIOD)
        : REVISION_PERIOD_NANOS;
  }

  private LoggingEventBuilder describe(LoggingEventBuilder empty, long revision) {
    LoggingEventBuilder line = empty.addKeyValue("revision", revision);
    return switch (rule) {
      case AutoCompaction.Off() -> line;
      case AutoCompaction.ByAge(long nanos) -> line.addKeyValue("compact-period", Duration.ofNanos(nanos));
      case AutoCompaction.ByCount(long revisions) -> line.addKeyValue("revision-compaction-retention", revisions);
    };
  }
}
