package dev.kvorum.bolt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChecksumFileTest {
  /// The power has failed before the pending state was saved as the current one.
  @ParameterizedTest
  @CsvSource({"42, false, true", "0, false, true", "39, false, true", "41, false, false", "0, true, false"})
  void aChangedPendingStateIsDamageUnlessAnotherProgramCanHaveWrittenIt(
      long version, boolean isReplaced, boolean isDamage) {
    StateChecksum pending = state(8, 42, 2);
    ChecksumFile.Saved saved = new ChecksumFile.Saved(state(7, 40, 1), pending, isReplaced);

    assertThat(saved.expectedFor(state(8, version, 3))).isEqualTo(isDamage ? pending : null);
  }

  private static StateChecksum state(long txid, long version, long sum) {
    return new StateChecksum(txid, 4, 9, 5, version, new PageDigest(sum, sum), StateChecksum.UNDAMAGED);
  }
}
