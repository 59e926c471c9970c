package dev.kvorum.state.backend;

/// The file's size as of the last commit.
///
/// @param bytes all pages ever allocated; what etcd calls the database size
/// @param inUseBytes the same without free pages
/// @param liveBytes without those either that only wait for a reader of an older state to end
public record BackendSize(long bytes, long inUseBytes, long liveBytes) {}
