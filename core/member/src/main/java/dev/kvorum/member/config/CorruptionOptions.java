package dev.kvorum.member.config;

/// When a member compares its keys with the other members.
///
/// @param initial at each start except the first, before it serves
/// @param everyNanos the leader's interval for the full check, which reads all history on every member; 0 for never
/// @param compactedEveryNanos the leader's interval for the cheap check of compaction hashes; 0 for never
public record CorruptionOptions(boolean initial, long everyNanos, long compactedEveryNanos) {
  public static final CorruptionOptions DEFAULT = new CorruptionOptions(false, 0, 0);

  public CorruptionOptions withInitial(boolean value) {
    return new CorruptionOptions(value, everyNanos, compactedEveryNanos);
  }

  public CorruptionOptions withEveryNanos(long value) {
    return new CorruptionOptions(initial, value, compactedEveryNanos);
  }

  public CorruptionOptions withCompactedEveryNanos(long value) {
    return new CorruptionOptions(initial, everyNanos, value);
  }
}
