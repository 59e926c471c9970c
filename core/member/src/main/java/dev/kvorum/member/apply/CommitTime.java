package dev.kvorum.member.apply;

/// When Raft passed some entries on to be applied, and how long this member's WAL took for them.
public record CommitTime(long atNanos, long walNanos) {}
