package dev.kvorum.client;

import java.util.ArrayList;
import java.util.List;

/// Checks conditions and runs one of two lists of operations, atomically and at one revision.
///
/// ```java
/// Txn.when(Condition.absent("owner")).then(Put.of("owner", "me")).otherwise(Get.of("owner"))
/// ```
///
/// @param conditions that must all hold for `success`
public record Txn(List<Condition> conditions, List<Operation<?>> success, List<Operation<?>> failure)
    implements Operation<TxnResult> {
  public Txn {
    conditions = List.copyOf(conditions);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
  }

  public static Txn when(Condition... conditions) {
    return new Txn(List.of(conditions), List.of(), List.of());
  }

  /// A transaction that runs all `operations` without a condition.
  public static Txn of(Operation<?>... operations) {
    return when().then(operations);
  }

  /// Adds operations for the case that all conditions hold, after those of earlier calls.
  public Txn then(Operation<?>... operations) {
    return new Txn(conditions, concat(success, operations), failure);
  }

  /// Adds operations for the case that a condition does not hold, after those of earlier calls.
  public Txn otherwise(Operation<?>... operations) {
    return new Txn(conditions, success, concat(failure, operations));
  }

  private static List<Operation<?>> concat(List<Operation<?>> earlier, Operation<?>[] later) {
    List<Operation<?>> all = new ArrayList<>(earlier);
    all.addAll(List.of(later));
    return all;
  }

  /// Whether it changes nothing, whichever way it goes.
  boolean isRead() {
    return success.stream().allMatch(Txn::isRead) && failure.stream().allMatch(Txn::isRead);
  }

  private static boolean isRead(Operation<?> operation) {
    return operation instanceof Get || operation instanceof Txn && ((Txn) operation).isRead();
  }
}
