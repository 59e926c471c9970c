package dev.kvorum.raft;

/// The state that is not persisted: the leader's ID (0 if unknown) and this node's role.
public record SoftState(long lead, RaftState state) {}
