package dev.kvorum.raft;

import java.util.List;

/// A copy of a node's log in memory, with the entries that are not durable yet.
///
/// @param startIndex of the last entry that is no longer in memory, or 0
/// @param startTerm of that entry
/// @param term the node's
public record LogContents(
    long startIndex, long startTerm, List<Entry> entries, long committed, long term, boolean isLeader) {}
