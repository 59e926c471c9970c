package dev.kvorum.member.host;

/// One step that a member has taken.
///
/// @param next what the member does next, or what an operator must do
public record HealingEvent(HealingStep step, String why, String next) {}
