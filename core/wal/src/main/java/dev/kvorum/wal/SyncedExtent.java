package dev.kvorum.wal;

/// The part of an open log that is on disk and does not change any more.
///
/// @param firstSequence of the oldest segment that must not be purged
/// @param lastSequence of the segment that is being written
/// @param lastBytes where the synced records of that segment end
public record SyncedExtent(long firstSequence, long lastSequence, long lastBytes) {}
