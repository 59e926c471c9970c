package dev.kvorum.member.quota;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.reserve.Purpose;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The room of one write in the quotas that can refuse it. Any thread makes it, and then the [QuotaLoop] owns it.
///
/// Only the apply knows which branches of a transaction run. So the growth is that of the largest path, and the room of
/// all puts is reserved.
///
/// The deletion of a single key, or a shorter value, makes room for the puts on its path, if no other write in flight
/// names that key. Otherwise many transactions could count on one deletion, or a put could bring the key back.
final class Reservation {
  private final AccountTable table;
  private final List<Op> ops;
  private final boolean mayUseReserve;

  /// The puts of all branches. The order makes the choice between two full quotas the same each time.
  private final Map<Account, List<Request.Put>> puts = new LinkedHashMap<>();

  private final Map<Place, Integer> putCounts = new HashMap<>();
  private final Set<Place> spent = new HashSet<>();
  private final List<Runnable> releases = new ArrayList<>();
  private int size;

  /// A key whose room is given away has less room for other writes, so shorter values count only if that is needed.
  private boolean countsShorterValues;

  private record Place(Account account, Bytes key) {}

  /// The quota that has no room.
  record Refusal(Account account, EtcdException error) {}

  private Reservation(AccountTable table, Op write, boolean mayUseReserve) {
    this.table = table;
    this.ops = List.of(write);
    this.mayUseReserve = mayUseReserve;
    collect(write);
  }

  /// Null if no put of `write` is under a quota that refuses.
  static @Nullable Reservation of(AccountTable table, Op write, boolean mayUseReserve) {
    if (table.all().isEmpty() || write instanceof Request.Put put && table.of(put.key()).isEmpty()) {
      return null;
    }
    Reservation reservation = new Reservation(table, write, mayUseReserve);
    return reservation.puts.isEmpty() ? null : reservation;
  }

  /// The number of operations.
  int size() {
    return size;
  }

  private void collect(Op op) {
    size++;
    if (op instanceof Request.Txn txn) {
      txn.success().forEach(this::collect);
      txn.failure().forEach(this::collect);
    } else if (op instanceof Request.Put put) {
      for (Account account : table.of(put.key())) {
        if (!account.quota().isWarnOnly()) {
          puts.computeIfAbsent(account, first -> new ArrayList<>()).add(put);
          putCounts.merge(new Place(account, put.key()), 1, Integer::sum);
        }
      }
    }
  }

  /// Whether the usage of all its quotas is known.
  boolean isDecidable() {
    return puts.keySet().stream().allMatch(Account::isKnown);
  }

  /// Reserves the room in all quotas, or in none. Called once.
  ///
  /// @return null if the room is reserved
  @Nullable Refusal take(KvView view) {
    Refusal refusal = tryTake(view);
    if (refusal == null || putCounts.size() == 1) {
      return refusal;
    }
    countsShorterValues = true;
    spent.clear();
    return tryTake(view);
  }

  private @Nullable Refusal tryTake(KvView view) {
    Map<Account, Usage> growth = growthOf(ops, view, spent);
    for (Account account : puts.keySet()) {
      EtcdException error = account.refusal(growth.getOrDefault(account, Usage.NONE), () -> purposeIn(account, view));
      if (error != null) {
        return new Refusal(account, error);
      }
    }
    puts.keySet().forEach(account -> account.admit(growth.getOrDefault(account, Usage.NONE)));
    puts.forEach((account, all) -> all.forEach(put -> hold(account, put, view)));
    spent.forEach(place -> spend(place.account(), place.key(), view));
    return null;
  }

  /// The lowest purpose of the puts that add something to `account`.
  private Purpose purposeIn(Account account, KvView view) {
    if (!mayUseReserve) {
      return Purpose.GROWTH;
    }
    return puts.getOrDefault(account, List.of()).stream()
        .filter(put -> !account.pendingOf(put.key(), view).growthOf(put).equals(Usage.NONE))
        .map(put -> Purpose.of(put, view.sizeOf(put.key(), 0) > 0))
        .reduce(Purpose.COMPACTION, Purpose::lower);
  }

  private void hold(Account account, Request.Put put, KvView view) {
    PendingKey writes = account.pendingOf(put.key(), view);
    account.update(put.key(), writes, () -> writes.count(put, 1));
    releases.add(() -> account.update(put.key(), writes, () -> writes.count(put, -1)));
  }

  private void spend(Account account, Bytes key, KvView view) {
    PendingKey writes = account.pendingOf(key, view);
    account.update(key, writes, () -> writes.setSpent(true));
    releases.add(() -> account.update(key, writes, () -> writes.setSpent(false)));
  }

  /// A second call does nothing.
  void release() {
    releases.forEach(Runnable::run);
    releases.clear();
  }

  /// @param deleted the keys that this path may have deleted or shortened already; it gains those of `branch`
  private Map<Account, Usage> growthOf(List<Op> branch, KvView view, Set<Place> deleted) {
    Map<Account, Usage> growth = new HashMap<>();
    for (Op op : branch) {
      switch (op) {
        case Request.Put put -> addPut(put, view, deleted, growth);
        case Request.DeleteRange delete -> addDeletion(delete, view, deleted, growth);
        case Request.Txn txn -> {
          Set<Place> inFailure = new HashSet<>(deleted);
          addLarger(growthOf(txn.success(), view, deleted), growthOf(txn.failure(), view, inFailure), growth);
          deleted.addAll(inFailure);
        }
        case Request.Range ignored -> {}
        case Request.Unset ignored -> {}
      }
    }
    return growth;
  }

  private void addPut(Request.Put put, KvView view, Set<Place> deleted, Map<Account, Usage> growth) {
    for (Account account : table.of(put.key())) {
      if (puts.containsKey(account)) {
        Place place = new Place(account, put.key());
        PendingKey writes = account.pendingOf(put.key(), view);
        long freed = countsShorterValues && writes.isIdle() ? writes.bytesFreedBy(put) : 0;
        boolean makesRoom = freed > 0 && putCounts.getOrDefault(place, 0) == 1 && deleted.add(place);
        growth.merge(account, makesRoom ? new Usage(0, -freed) : writes.growthOf(put), Usage::plus);
      }
    }
  }

  private void addDeletion(Request.DeleteRange delete, KvView view, Set<Place> deleted, Map<Account, Usage> growth) {
    if (!delete.rangeEnd().isEmpty()) {
      return;
    }
    for (Account account : table.of(delete.key())) {
      Place place = new Place(account, delete.key());
      if (puts.containsKey(account) && !putCounts.containsKey(place)) {
        PendingKey writes = account.pendingOf(delete.key(), view);
        if (writes.isIdle() && deleted.add(place)) {
          growth.merge(account, Usage.NONE.minus(writes.freedByDeletion()), Usage::plus);
        }
      }
    }
  }

  private static void addLarger(Map<Account, Usage> success, Map<Account, Usage> failure, Map<Account, Usage> growth) {
    Set<Account> accounts = new HashSet<>(success.keySet());
    accounts.addAll(failure.keySet());
    for (Account account : accounts) {
      Usage larger = success.getOrDefault(account, Usage.NONE).max(failure.getOrDefault(account, Usage.NONE));
      growth.merge(account, larger, Usage::plus);
    }
  }
}
