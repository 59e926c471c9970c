package dev.kvorum.recipes;

/// What a [LeaderSelector] does while it leads.
@FunctionalInterface
public interface LeaderTask {
  /// Runs on a thread of the client, which is interrupted when the leadership is lost or the selector is closed.
  /// [HeldLock#isHeld] is false from then on. When this returns or throws, the selector resigns and campaigns again.
  void lead(HeldLock leadership) throws Exception;
}
