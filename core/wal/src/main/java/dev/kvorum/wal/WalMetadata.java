package dev.kvorum.wal;

/// The log's owner, written at the head of every segment and never changed.
///
/// @param nodeId unsigned, as `clusterId`
public record WalMetadata(long nodeId, long clusterId) {}
