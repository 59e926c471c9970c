package dev.kvorum.client;

/// Deletes all keys of a range.
///
/// @param tellsPrevious whether the result includes the deleted key values
public record Delete(KeyRange range, boolean tellsPrevious) implements Operation<DeleteResult> {
  public static Delete of(KeyRange range) {
    return new Delete(range, false);
  }

  public static Delete of(String key) {
    return of(KeyRange.of(key));
  }

  public Delete withPrevious() {
    return new Delete(range, true);
  }
}
