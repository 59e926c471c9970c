package dev.kvorum.healing.compare;

import dev.kvorum.api.healingpb.StateHash;
import dev.kvorum.member.MemberView;
import dev.kvorum.state.auth.AuthView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The hashes of the users, roles and lease IDs after each recent log index. These have no history in the database, and
/// under load no two members are at the same index. Owned by the apply loop.
final class StateHashes {
  private static final int CHANGES_MAX = 4_096;

  private final MemberView local;

  /// The last change of users or roles is the oldest that is kept, so that earlier [AuthView]s are not held.
  private final Deque<Change> changes = new ArrayDeque<>();

  private AuthView rights;

  private record Change(long index, long leaseIds) {}

  StateHashes(MemberView local) {
    this.local = local;
    this.rights = local.state().rights();
  }

  /// After each entry.
  @SuppressWarnings("ReferenceEquality") // each change makes a new view, and equals() reads all users
  void update() {
    if (rights != local.state().rights()) {
      rights = local.state().rights();
      changes.clear();
    }
    if (changes.isEmpty() || changes.getLast().leaseIds() != local.leaseIdsHash()) {
      changes.add(new Change(local.position().index(), local.leaseIdsHash()));
    }
    if (changes.size() > CHANGES_MAX) {
      changes.removeFirst();
    }
  }

  /// After the start, and after a snapshot has replaced the state.
  void restart() {
    changes.clear();
    update();
  }

  /// @param index must be applied
  /// @return computes the hash on any thread; null if the index is too old
  @Nullable Supplier<StateHash> at(long index) {
    AuthView then = rights;
    for (Change change : changes.reversed()) {
      if (change.index() <= index) {
        return () ->
            StateHash.newBuilder()
                .setUsers(then.usersHash())
                .setRoles(then.rolesHash())
                .setLeaseIds(change.leaseIds())
                .build();
      }
    }
    return null;
  }
}
