package dev.kvorum.member.healing.disk;

import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;

/// Gives leadership away when this member's disk is slow.
public final class SlowLeader {
  public SlowLeader(MemberParts parts, Survey survey) {}

  /// On the apply loop, whatever the options are.
  public void start() {}
}
