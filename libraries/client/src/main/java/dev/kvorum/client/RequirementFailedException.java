package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import java.util.List;

/// A condition of [Transaction#require] did not hold, so the transaction wrote nothing. If the condition is the guard
/// of a lock, the lock is lost or belongs to another namespace.
public final class RequirementFailedException extends NotDoneException {
  private static final long serialVersionUID = 1L;

  /// The message omits the operands, because values can be secret.
  RequirementFailedException(List<Condition> required) {
    super(
        GrpcCode.FAILED_PRECONDITION,
        "the transaction wrote nothing, because a required condition does not hold; the conditions are on "
            + required.stream().map(condition -> condition.range().key()).toList());
  }
}
