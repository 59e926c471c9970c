package dev.kvorum.member.healing.space;

import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;

/// Defragments the database and clears alarms.
public final class SpaceRecovery {
  public SpaceRecovery(MemberParts parts, Survey survey) {}

  /// On the apply loop, whatever the options are.
  public void start() {}
}
