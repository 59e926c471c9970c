package dev.kvorum.client;

/// The result of an [Operation].
public sealed interface Result permits GetResult, PutResult, DeleteResult, TxnResult {
  /// The store's revision at that moment. For a write, it is the write's revision.
  long revision();
}
