package dev.kvorum.state.backend;

/// The file's size as of the last commit.
///
/// @param bytes all pages ever allocated; what etcd calls the database size
/// @param inUseBytes the same without free pages
/// @param liveBytes also without the pages that only readers of older states still use
public record BackendSize(long bytes, long inUseBytes, long liveBytes) {}
