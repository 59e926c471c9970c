package dev.kvorum.state.backend;

/// What the hash of an earlier compaction needs of a row that a later one has deleted.
///
/// @param crc of the row's key and record
/// @param length of both
public record DeletedRow(long main, int sub, int crc, int length) {}
