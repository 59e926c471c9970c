package dev.kvorum.member.healing.scrub;

import dev.kvorum.member.healing.MemberParts;

/// Verifies this member's files in the background.
public final class Scrubber {
  public Scrubber(MemberParts parts) {}

  /// On the apply loop, whatever the options are.
  public void start() {}
}
