package dev.kvorum.state.keys;

/// The result of a write transaction.
///
/// @param revision the store's revision after it: one higher than before if it changed anything
/// @param changes what it did, all of that revision
public record TxnResult(long revision, Changes changes) {}
