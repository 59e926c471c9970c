package dev.kvorum.client;

import org.jspecify.annotations.Nullable;

/// A key was written.
///
/// @param previous the key and value before the write; null if the key is new or [Put#withPrevious] was not used
public record PutResult(long revision, @Nullable KeyValue previous) implements Result {}
