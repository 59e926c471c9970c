package dev.kvorum.client;

import org.jspecify.annotations.Nullable;

/// A key was written.
///
/// @param previous what it was before, if asked for; null also when it is new
public record PutResult(long revision, @Nullable KeyValue previous) implements Result {}
