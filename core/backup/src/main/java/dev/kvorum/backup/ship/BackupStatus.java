package dev.kvorum.backup.ship;

import dev.kvorum.api.backuppb.BackupProgress;
import dev.kvorum.env.Clock;
import dev.kvorum.env.FailureReason;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What one member knows of its cluster's backup. A follower has the progress from its leader. Thread-safe.
public final class BackupStatus {
  private static final Logger LOG = LoggerFactory.getLogger(BackupStatus.class);
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Clock clock;
  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong gaps = new AtomicLong();
  private final Map<String, Long> warnedAtNanos = new ConcurrentHashMap<>();

  private volatile BackupProgress progress = BackupProgress.getDefaultInstance();
  private volatile long completeAtNanos;
  private volatile long bufferBytes;
  private volatile boolean lacksLeadersObjects;

  BackupStatus(Clock clock) {
    this.clock = clock;
    this.completeAtNanos = clock.nanos();
  }

  /// The lag counts from the member's start until it has heard of a complete backup.
  public BackupProgress progress() {
    return progress.toBuilder().setLagNanos(clock.nanos() - completeAtNanos).build();
  }

  /// This member's operations on the store that have failed.
  public long failures() {
    return failures.get();
  }

  /// The gaps that this member has recorded.
  public long gaps() {
    return gaps.get();
  }

  public long bufferBytes() {
    return bufferBytes;
  }

  /// Whether the last [StoreCheck] has failed. It means nothing on the leader or a learner.
  public boolean lacksLeadersObjects() {
    return lacksLeadersObjects;
  }

  void storeChecked(boolean isFound) {
    lacksLeadersObjects = !isFound;
  }

  void update(BackupProgress now) {
    progress = now;
    completeAtNanos = clock.nanos() - now.getLagNanos();
    if (!now.getUnrestoredHistory().isEmpty() && isWarningDue(now.getUnrestoredHistory())) {
      LOG.atError()
          .addKeyValue("history", now.getUnrestoredHistory())
          .addKeyValue(
              "next",
              "restore that history with `etcdctl cluster restore --history` if all members have --cluster-commands,"
                  + " or with `etcdutl backup restore --history`. If it is not wanted, delete it")
          .log("this cluster began empty, but the backup holds the data of an earlier cluster");
    }
    if (!now.getReplacingHistory().isEmpty() && isWarningDue(now.getReplacingHistory())) {
      LOG.atError()
          .addKeyValue("history", now.getReplacingHistory())
          .addKeyValue("next", "stop the clients, and run `etcdctl doctor`. New writes may be set aside")
          .log("the backup shows that a restore or a recovery has replaced this cluster");
    }
  }

  void buffered(long bytes) {
    bufferBytes = bytes;
  }

  void gapRecorded(String object, String reason) {
    gaps.incrementAndGet();
    LOG.atWarn().addKeyValue("object", object).addKeyValue("why", reason)
        .log("the backup has a gap; a new snapshot follows");
  }

  /// @param task such as `ship the log`
  void failed(String task, Throwable cause) {
    failures.incrementAndGet();
    warn(task, cause instanceof IOException io ? FailureReason.sentence(io) : cause.toString());
  }

  /// Logs each task once a minute at most.
  void warn(String task, String error) {
    if (isWarningDue(task)) {
      LOG.atWarn().addKeyValue("error", error).log("the backup failed to {}", task);
    }
  }

  private boolean isWarningDue(String subject) {
    Long before = warnedAtNanos.get(subject);
    boolean isDue = before == null || clock.nanos() - before >= REPEAT_NANOS;
    if (isDue) {
      warnedAtNanos.put(subject, clock.nanos());
    }
    return isDue;
  }

  void succeeded(String task) {
    if (warnedAtNanos.remove(task) != null) {
      LOG.info("the backup can {} again", task);
    }
  }
}
