package dev.kvorum.member.apply;

import dev.kvorum.state.request.Request;
import org.jspecify.annotations.Nullable;

/// The requests of this member that wait for their entries. Called on the apply loop.
public interface Waiters {
  /// Takes the waiter of an entry that is about to be applied, or returns null if there is none.
  @Nullable Waiter take(long id);

  /// An entry of `bytes` has no waiter here. As a rule, another member has proposed it.
  void unawaited(Request request, int bytes);
}
