package dev.kvorum.member.peer;

/// This member's link to another one.
///
/// @param isUp whether the other member has answered lately
/// @param roundTripNanos the shortest of the recent ones; 0 if the member has never answered
public record Link(long to, boolean isUp, long roundTripNanos) {}
