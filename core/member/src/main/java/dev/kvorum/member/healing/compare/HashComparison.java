package dev.kvorum.member.healing.compare;

import dev.kvorum.member.healing.MemberParts;

/// Compares this member's keys with those of the other members.
public final class HashComparison {
  public HashComparison(MemberParts parts) {}

  /// On the apply loop, whatever the options are.
  public void start() {}
}
