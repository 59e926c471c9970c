package dev.kvorum.member.request;

import dev.kvorum.api.EtcdException;
import org.jspecify.annotations.Nullable;

/// A request that waits, or is on its way to a [WaitQueue]. It holds its caller's charge until [#release].
public abstract class Wait {
  private final Caller caller;

  // Owned by the owner of the queue.
  @Nullable Runnable endListener;
  FairOrder.@Nullable Item<?> item;
  long rank;
  long arrival;

  protected Wait(Caller caller) {
    this.caller = caller;
    caller.lifetime().hold();
  }

  public final Caller caller() {
    return caller;
  }

  /// See [WaitQueue#add(Wait,long)].
  public final long rank() {
    return rank;
  }

  /// Ends a request that is in no queue, and releases the charge. Any thread; must not block.
  public abstract void refuse(EtcdException why);

  /// Call it exactly once.
  protected final void release() {
    caller.lifetime().release();
  }
}
