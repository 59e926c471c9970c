package dev.kvorum.client;

import java.util.List;

/// A transaction was carried out.
///
/// @param succeeded whether all conditions held
/// @param results one for each operation of the branch that was taken
public record TxnResult(long revision, boolean succeeded, List<Result> results) implements Result {
  public TxnResult {
    results = List.copyOf(results);
  }

  /// The result of the operation at `index` in the branch that was taken. That operation must be a [Get].
  public GetResult got(int index) {
    return (GetResult) results.get(index);
  }
}
