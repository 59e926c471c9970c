package dev.kvorum.member.config;

/// When a member compares its keys with the others'.
///
/// @param initial at each start but the first, before it serves
/// @param everyNanos all that it holds, while it leads; 0 for never. Reads the whole history on every member
/// @param compactedEveryNanos what compactions found, while it leads; 0 for never. Costs next to nothing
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
