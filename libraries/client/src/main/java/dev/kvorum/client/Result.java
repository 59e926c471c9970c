package dev.kvorum.client;

/// The result of an [Operation].
public sealed interface Result permits GetResult, PutResult, DeleteResult, TxnResult {
  /// The store's revision when the operation was executed. For a write, it is the write's revision.
  long revision();
}
