package dev.kvorum.client;

/// What can be asked of keys, by itself ([Keys#submit]) or as part of a [Txn].
///
/// @param <R> what comes of it
public sealed interface Operation<R extends Result> permits Get, Put, Delete, Txn {}
