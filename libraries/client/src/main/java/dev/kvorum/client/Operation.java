package dev.kvorum.client;

/// An operation on keys, alone ([Keys#submit]) or as part of a [Txn].
///
/// @param <R> its result
public sealed interface Operation<R extends Result> permits Get, Put, Delete, Txn {}
