package dev.kvorum.member.healing.join;

import dev.kvorum.member.bootstrap.DamageMarker;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
import dev.kvorum.member.host.HealingStep;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// What a running member does once it knows of damage: it records the finding, avoids leadership, and asks to be
/// replaced. Owned by the apply loop.
public final class Quarantine {
  static final String REPLACEMENT =
      "the member serves no clients. It sets its data aside and joins again, when the others are a healthy majority";

  private final MemberParts parts;
  private final @Nullable Runnable restart;
  private final DamageMarker marker;
  private final Withdrawal withdrawal;

  /// @param restart starts the replacement; null if that is left to an operator
  public Quarantine(MemberParts parts, Survey survey, @Nullable Runnable restart) {
    this.parts = parts;
    this.restart = restart;
    this.marker = new DamageMarker(parts.world().disk(), parts.config());
    this.withdrawal = new Withdrawal(parts, survey);
  }

  /// Any thread.
  public void begin(String finding) {
    String next = restart != null ? REPLACEMENT : "the member serves no clients; " + marker.remedy();
    parts.log().report(HealingStep.DAMAGE_FOUND, finding, next);
    parts.loop().execute(() -> record(finding));
    parts.loop().execute(withdrawal::avoidLeadership);
  }

  private void record(String finding) {
    try {
      marker.write(finding);
    } catch (IOException e) {
      withdrawal.retryAfter(e, () -> record(finding));
      return;
    }
    if (restart != null) {
      withdrawal.awaitReplacement(restart);
    }
  }
}
