package dev.kvorum.member.host;

import java.util.Locale;
import org.slf4j.event.Level;

/// What a member can find or do by itself. Operators depend on the labels and the messages.
public enum HealingStep {
  FOUNDED(Level.INFO, "founding a new cluster"),
  RESTORED(Level.WARN, "restored the cluster from its backup"),
  PLEDGED(Level.WARN, "stopped serving for a restore or a recovery"),
  PLAN_ENDED(Level.WARN, "gave up a restore or a recovery"),
  SUCCESSOR_FOUNDED(Level.WARN, "founded the successor of the cluster"),
  COMMAND_FOLLOWED(Level.WARN, "following a command of an operator"),
  FENCED(Level.ERROR, "stopped serving, because the cluster has been replaced"),
  JOINED(Level.INFO, "joining the cluster under a new ID"),
  MEMBER_REMOVED(Level.WARN, "removed the old ID of a member"),
  PROMOTED(Level.INFO, "promoted a learner"),
  CHECKSUMS_REBUILT(Level.INFO, "rebuilt the checksums of the database"),
  DAMAGE_FOUND(Level.ERROR, "the data of this member is damaged"),
  DATA_DELETED(Level.ERROR, "the files of this running member were deleted"),
  HASH_MISMATCH(Level.ERROR, "members hold different data"),
  SET_ASIDE(Level.WARN, "set the data of this member aside"),
  COMPACTED(Level.WARN, "compacted the history at the quota"),
  DEFRAGMENTED(Level.INFO, "defragmented the database automatically"),
  ALARM_CLEARED(Level.INFO, "cleared an alarm automatically"),
  SPACE_BLOCKED(Level.WARN, "cannot recover space"),
  SLOW_LEADER(Level.WARN, "giving leadership away because the disk is slow"),
  WAITING(Level.WARN, "waiting to enter the cluster"),
  DISABLED(Level.WARN, "self-healing is off");

  private final Level level;
  private final String message;

  HealingStep(Level level, String message) {
    this.level = level;
    this.message = message;
  }

  /// The name in logs and metrics.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  Level level() {
    return level;
  }

  String message() {
    return message;
  }
}
