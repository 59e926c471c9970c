package dev.kvorum.client;

/// What came of an [Operation].
public sealed interface Result permits GetResult, PutResult, DeleteResult, TxnResult {
  /// Of the whole store at that moment: the one of the write, if it was one.
  long revision();
}
